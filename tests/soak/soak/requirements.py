"""The requirements for one apply. They read only the record of it, so they do not depend on where the guests run."""
import re
from dataclasses import dataclass
from functools import cached_property

from .excuses import Change, involves_access, involves_loss, involves_resource
from .topology import Topology, is_of_api, is_within, key_of
from .tree import at, differences, dotted, references, walk

APPLIED, UNHEALTHY, INVALID, REFUSED, INCOMPLETE = 0, 1, 3, 4, 7
SAVES = ("save", "save-and-restart")
RESTORE = "restore"
TABLES = {("switches", "ports"): "Logical_Switch_Port", ("switches",): "Logical_Switch", ("routers",): "Logical_Router",
          ("security-groups",): "Port_Group", ("port-groups",): "Port_Group", ("load-balancers",): "Load_Balancer"}


@dataclass
class State:
    configuration: dict
    topology: Topology
    works: dict  # for each probe: true, false, or None if the site cannot carry it
    view: dict  # the networks, subnets and ports that the API shows, by id; empty without a provider


@dataclass
class Apply:
    """The record of an apply. That of a file which was only saved has an empty plan and no exit code."""
    before: State
    after: State
    healthy: dict  # `works` before the first edit that has not been reverted yet
    kind: str  # of the edit, `revert`, RESTORE, or one of SAVES
    allowed: list[str]  # the subjects of --allow-loss
    plan: dict
    code: int | None
    next_plan: dict | None  # only after exit code 0

    def losses(self, *statuses):
        return [loss for loss in self.plan.get("losses", []) if not statuses or loss["status"] in statuses]

    @property
    def announced(self):
        """A deferred loss must not occur, so it explains nothing."""
        return [loss for loss in self.losses() if loss["status"] != "deferred"]

    @cached_property
    def changes(self):
        before, after = self.before.topology, self.after.topology
        return [Change(probe, works, before.path(probe), after.path(probe), before, after)
                for probe, works in self.after.works.items() if {self.before.works.get(probe), works} == {True, False}]

    @cached_property
    def edited(self):
        return [place for place in differences(self.before.configuration, self.after.configuration) if place[0] != "safety"]

    def losses_that_did_not_occur(self):
        return [loss for loss in self.announced if not any(involves_loss(change, loss["subject"]) for change in self.changes)]


def violations(apply):
    """Returns (requirement, details) for each requirement that the apply violates."""
    requirements = REQUIREMENTS_OF_SAVE if apply.kind in SAVES else [restore_undone] if apply.kind == RESTORE else REQUIREMENTS
    return [(requirement.__name__.replace("_", "-"), details) for requirement in requirements if (details := requirement(apply))]


def unannounced_change(apply):
    def is_explained(change):
        if any(involves_loss(change, loss["subject"]) for loss in apply.announced):
            return True
        if any(involves_access(change, entry) for entry in apply.plan.get("access", [])):
            return True
        if not change.opened and is_renamed_name(change, apply.plan):
            return True
        is_repair = change.opened and apply.healthy.get(change.probe)
        verbs = {each["verb"] for each in apply.plan.get("changes", []) if involves_resource(change, each["resource"])}
        if is_repair:
            return apply.kind == "revert" or verbs - {"defer"}
        return change.opened and ("create" in verbs or is_new_entry(change, apply.plan))

    return [str(change) for change in apply.changes if not is_explained(change)]


def is_renamed_name(change, plan):
    """A DNS name that follows the rename of its port is not a loss, but a warning must list it."""
    return any(change.probe.detail in re.split("[ ,;]+", warning) for warning in plan.get("warnings", []) if "DNS names" in warning)


def is_new_entry(change, plan):
    """A DNS name is an added object, although it is only an entry of a row."""
    return any(attribute["path"] == f"records:{change.probe.detail}" and attribute["from"] is None
               for each in plan.get("changes", []) for attribute in each["attributes"])


def refusal_changed_rows(apply):
    if apply.code not in (INVALID, REFUSED):
        return []
    before, after = apply.before.topology.rows, apply.after.topology.rows
    return [f"the table {table} differs" for table in before if before[table] != after[table]]


def wrong_exit_code(apply):
    # An apply without changes exits with 1 if an earlier one has left a health problem.
    is_unhealthy = apply.code == UNHEALTHY and apply.plan.get("troubles") and not apply.plan["changes"]
    if apply.code not in (APPLIED, INVALID, REFUSED, INCOMPLETE) and not is_unhealthy:
        return [f"apply exited with {apply.code}"]
    must_refuse = at(apply.after.configuration, ("safety", "on-loss")) == "refuse"
    problems = []
    for loss in apply.losses():
        subject, status = loss["subject"], loss["status"]
        if subject in apply.allowed and status == "refused":
            problems.append(f"{subject} is refused in spite of --allow-loss")
        elif must_refuse and status != "deferred" and subject not in apply.allowed and apply.code not in (INVALID, REFUSED):
            problems.append(f"{subject} is lost with on-loss = refuse, but apply exited with {apply.code}")
        elif status == "deferred" and apply.code == APPLIED:
            problems.append(f"{subject} is deferred, but apply exited with 0")
    return problems


def loss_of_harmless_edit(apply):
    """An edit of an unused object can still do harm, for example by taking an address. Its losses are then true."""
    did_no_harm = apply.code in (APPLIED, INCOMPLETE) and not apply.changes and not apply.losses("deferred")
    if apply.kind in ("add-sound", "add-peer") or (did_no_harm and apply.edited and all(is_unused(apply, each) for each in apply.edited)):
        return [f"{loss['subject']} loses {loss['loses']}: {loss['cause']}" for loss in apply.losses()]
    return []


def is_unused(apply, place):
    if place[-1] in ("description", "protect") and all(at(state.configuration, place[:-1]) is not None
                                                       for state in (apply.before, apply.after)):
        return True
    return len(place) > 1 and place[0] not in ("global", "provider") and not any(is_used(state, place) for state in (apply.before, apply.after))


def is_used(state, place):
    topology, (table, name) = state.topology, place[:2]
    bound = [topology.ports[machine.iface_id] for machine in topology.machines if machine.iface_id in topology.ports]
    if table == "switches":
        if len(place) > 3 and place[2] == "ports":
            return any(port == f"{name}/{place[3]}" for port, _ in bound)
        return any(switch == name for _, switch in bound) or any(
            is_of_api(port) for row in topology.rows["Logical_Switch"] if key_of(row) == name for port in topology.children(row, "ports"))
    if table == "routers":
        return any(("router", name) in topology.links["switch", switch] for _, switch in bound)
    if any(port in topology.groups.get(name, ()) for port, _ in bound):
        return True
    return bool(at(state.configuration, (table, name, "router")) or references(state.configuration, (table, name)))


def next_plan_not_empty(apply):
    if apply.next_plan is None:
        return []
    if "changes" not in apply.next_plan:
        return [f"the next plan failed: {apply.next_plan}"]
    return ([f"{each['verb']} {each['resource']}" for each in apply.next_plan["changes"]]
            + [f"loss of {each['subject']}" for each in apply.next_plan.get("losses", [])])


def protected_object_changed(apply):
    """No loss and no entry of the review of access permits this."""
    removed = [place for place, table in walk(apply.before.configuration) if isinstance(table, dict) and place[::2] in TABLES
               and len(place) % 2 == 0 and at(apply.after.configuration, place) is None and not is_renamed(apply, place)]
    marked = [place for place in removed if at(apply.before.configuration, (*place, "protect"))]
    protected = [place for place in removed if place in marked or place[:2] in marked]  # a switch keeps its ports
    deleted_ports = {"/".join(place[1::2]) for place in removed if len(place) == 4 and place not in protected}
    others = [place for place in apply.edited if not any(place[:len(each)] == each for each in removed)]
    return [f"{change} ({dotted(place)})" for change in apply.changes
            if not change.path.ports & deleted_ports and not any(is_edited_too(change, each) for each in others)
            for place in [each for each in protected if belongs_to(change, each)][:1]]


def is_renamed(apply, place):
    key = "/".join(place[1::2])
    rows = [apply.after.topology.by_uuid.get(row["_uuid"]) for row in apply.before.topology.rows[TABLES[place[::2]]]
            if key_of(row) == key]
    return any(row and key_of(row) != key for row in rows)


def belongs_to(change, place):
    path, key = change.old, "/".join(place[1::2])
    if place[0].endswith("groups"):
        return bool(path.ports & change.before.groups.get(key, set()))
    if place[0] == "switches":
        return key in (path.ports if len(place) == 4 else path.switches)
    return key in (path.routers if place[0] == "routers" else path.balancers)


def is_edited_too(change, place):
    """Is true if the edit also changes a rule or a translation that stays in the configuration, and the connection uses it.

    A reference to the removed object must be removed with it. If that reference was a membership, kiln must keep it.
    """
    path, (table, name, key, entry) = change.path, (*place, None, None, None)[:4]
    if table == "routers" and key in ("floating-ips", "forwards"):
        return str(entry).rsplit(":", key == "forwards")[0] in path.translated
    if table == "routers":
        return name in path.routers and (key != "peers" or len(path.routers) > 1)
    if table == "load-balancers":
        return name in path.balancers
    if table in ("security-groups", "port-groups"):
        return key != "ports" and bool(path.ports & change.members(name))
    return table == "switches" and key == "acls" and name in path.switches


def stranded_addresses(view):
    """Returns the addresses of the API's ports that are not in the subnet which they name."""
    return {fixed["ip_address"] for port in view.get("ports", {}).values() for fixed in port["fixed_ips"]
            if not is_within(fixed["ip_address"], at(view, ("subnets", fixed["subnet_id"], "cidr")) or "")}


def address_without_subnet(apply):
    """Only --allow-loss permits this, whatever `on-loss` says."""
    if any(loss["subject"] in apply.allowed or "*" in apply.allowed for loss in apply.announced):
        return []
    return sorted(stranded_addresses(apply.after.view) - stranded_addresses(apply.before.view))


def revert_is_invalid(apply):
    """With a provider, no error about the API's objects may keep a configuration that worked from coming back."""
    return ["apply exited with 3"] if apply.kind == "revert" and apply.before.view and apply.code == INVALID else []


def restore_undone(restore):
    """`before` is the state of the backup."""
    return save_stopped_connection(restore) + save_changed_view(restore)


def save_stopped_connection(save):
    return [str(change) for change in save.changes if not change.opened]


def save_changed_view(save):
    def is_reloaded_key(place):
        """The keys of [provider] need no apply, so a switch that keeps its name follows the lists there."""
        key = {"shared": "shared-networks", "router:external": "external-networks"}.get(place[-1])
        network = at(before, (*place[:2], "network_id")) or place[1]
        name = at(before, ("networks", network, "name"))
        was, now = (name in (at(state.configuration, ("provider", key)) or []) for state in (save.before, save.after))
        return was != now and at(after, place) == now and at(save.after.configuration, ("switches", name)) is not None

    before, after = ({key: state.view[key] for key in ("networks", "subnets")} for state in (save.before, save.after))
    return [f"{dotted(place)}: {at(before, place)} -> {at(after, place)}" for place in differences(before, after)
            if not is_reloaded_key(place)]


REQUIREMENTS_OF_SAVE = [save_stopped_connection, save_changed_view]
REQUIREMENTS = [unannounced_change, protected_object_changed, refusal_changed_rows, wrong_exit_code, loss_of_harmless_edit,
                next_plan_not_empty, address_without_subnet, revert_is_invalid]
