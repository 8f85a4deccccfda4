"""Runs the edits of one seed on a site, and has each apply judged."""
import json
import random
import time
from contextlib import closing
from dataclasses import replace
from functools import partial

from . import report
from .api_edits import api_edit
from .api_site import ApiSite
from .edits import edit, without_moved
from .guest_site import GuestSite, read_schema
from .networks import OUTSIDE, generate
from .probes import measure, probes_of
from .requirements import APPLIED, INVALID, REFUSED, RESTORE, SAVES, Apply, State, violations
from .topology import Topology
from .values import Schema

# An edit with one of these keys is never kept, because its effect can come seconds later, during another edit.
DELAYED_KEYS = ("health-check", "bfd", "selection-fields", "qos")
INVALID_APPLIES = 3  # for each seed
# With a provider, the shares of edits after which the server restarts, and of those that are never applied.
RESTARTED, UNAPPLIED = 0.4, 0.2
RESTORED_EVERY = 2  # edits, if they are reverted


def has_delayed_key(configuration):
    return any(f'"{key}' in json.dumps(configuration) for key in DELAYED_KEYS)


class Session:
    def __init__(self, network, start_site, tally, directory=None, verbose=False):
        self.network, self.start_site, self.tally, self.directory, self.verbose = network, start_site, tally, directory, verbose
        self.site = None
        self.start()

    def start(self):
        """Starts the network of the seed with new guests."""
        self.close()
        self.site, self.saved = self.start_site(self.network), self.network.configuration
        self.plan_takes_allow_loss = "--allow-loss" in self.site.kiln("plan", "--help").stdout
        topology = self.topology()
        works = measure(self.site, topology, probes_of(topology), {})
        self.state = self.healthy = State(self.network.configuration, topology, works, self.site.view())
        if broken := [str(probe) for probe, works in self.state.works.items() if probe.protocol == "dhcp" and not works]:
            raise AssertionError(f"the start network is not sound: {broken}")
        if self.network.api:
            self.require_api_traffic()
            self.site.back_up()

    def require_api_traffic(self):
        """Without these connections, no edit of the external network could be seen to do harm."""
        ends = {(probe.source.name, probe.address) for probe, works in self.state.works.items() if works}
        if missing := {("api-inner", OUTSIDE[0]), (OUTSIDE[0], self.network.api["floating-ip"])} - ends:
            raise AssertionError(f"the start network is not sound: {missing}")

    def close(self):
        if self.site:
            self.site.close()
            self.site = None

    def topology(self):
        return Topology(self.site.rows(), self.site.machines)

    def plan(self, allowed=()):
        options = [f"--allow-loss={subject}" for subject in allowed if self.plan_takes_allow_loss]
        result = self.site.kiln("plan", "--json", *options)
        plan = json.loads(result.stdout) if result.stdout else {"exit_code": result.returncode, "error": result.stderr}
        for loss in plan.get("losses", []):
            if loss["subject"] in allowed and not options:
                loss["status"] = "accepted"
        return plan

    def observe(self, configuration, expected):
        """Returns the current state. It probes only if the rows have changed."""
        topology, works = self.topology(), self.state.works
        if topology.rows != self.state.topology.rows:
            self.site.settle()
            topology = self.topology()
            works = measure(self.site, topology, list(works), works | expected)
        return State(configuration, topology, works, self.site.view())

    def save(self, name, text, configuration, restart=False):
        """Writes the file. With a provider, it then measures and judges what the server has done."""
        is_new, self.saved = configuration != self.saved, configuration
        self.site.write(configuration)
        if not self.network.api or not is_new:
            return
        log, restart = self.site.server_log(), restart and self.site.kiln("validate").returncode != INVALID
        if restart:
            self.site.start_server()
            log += self.site.server_log()
        save = Apply(self.state, self.observe(configuration, {}), self.healthy.works, SAVES[restart], [], {}, None, None)
        self.tally.counts[save.kind] += 1
        if self.verbose:
            print(f"{name}: {text}: {save.kind}, {len(save.changes)} connections changed", flush=True)
        self.judge(f"{name}-{save.kind}", text, save, log)
        # The view stays that of the last apply, with which the next one is compared.
        if save.changes:
            self.state = replace(self.state, topology=save.after.topology, works=save.after.works)
        else:  # the state stays healthy, although a gateway may have moved
            self.state.topology = save.after.topology

    def apply(self, name, text, kind, configuration, allowed=()):
        """Saves, plans, applies, measures and judges once."""
        self.save(name, text, configuration)
        start, before = time.monotonic(), self.state
        plan = self.plan(allowed)
        result = self.site.kiln("apply", "--auto-approve", *(f"--allow-loss={subject}" for subject in allowed))
        after = self.observe(configuration, self.healthy.works if kind == "revert" else {})
        apply = Apply(before, after, self.healthy.works, kind, list(allowed), plan,
                      result.returncode, self.plan() if result.returncode == APPLIED else None)
        if apply.code not in (INVALID, REFUSED):
            self.state = apply.after
        if self.verbose:
            losses = "".join(f", {loss['status']} {loss['subject']}" for loss in apply.losses())
            print(f"{name}: {text}: exit {apply.code}, {len(apply.changes)} connections changed{losses} "
                  f"({time.monotonic() - start:.1f} s)", flush=True)
        self.judge(name, text, apply, result.stdout + result.stderr)
        return apply

    def judge(self, name, text, apply, output):
        if apply.code not in (INVALID, REFUSED):
            self.tally.counts["losses"] += len(apply.announced)
            for loss in apply.losses_that_did_not_occur():
                self.tally.counts["false losses"] += 1
                if self.verbose:
                    print(f"  did not occur: {loss['subject']} loses {loss['loses']}: {loss['cause']}", flush=True)
        if found := violations(apply):
            message = report.describe(f"{name}: {text} ({'not applied' if apply.code is None else f'exit {apply.code}'})", found)
            if self.directory:
                report.save(self.directory / name, self.network, apply, text, found, output)
                message += f"\n  saved in {self.directory / name}"
            self.tally.violations.append(message)
            print(message, flush=True)

    def apply_and_accept(self, name, text, kind, configuration, override):
        """Applies again with --allow-loss after a refusal, and with `override` also after a deferral. Returns all applies."""
        applies, allowed = [self.apply(name, text, kind, configuration)], []
        for status in ["refused"] + ["deferred"] * override:
            if subjects := sorted({loss["subject"] for loss in applies[-1].losses(status)} - set(allowed)):
                allowed += subjects
                self.state = replace(self.state, configuration=applies[0].before.configuration)
                applies.append(self.apply(f"{name}-{status}", f"{text}, with --allow-loss", kind, configuration, allowed))
        return applies

    def keep(self):
        """Takes the current state as healthy, and adds the probes for its new names and addresses."""
        state = self.state
        new = [probe for probe in probes_of(state.topology) if probe not in state.works]
        works = state.works | (measure(self.site, state.topology, new, {}) if new else {})
        self.state = self.healthy = replace(state, configuration=without_moved(state.configuration), works=works)
        if self.network.api:
            self.site.back_up()

    def restore(self, name):
        """Restores the backup of the healthy state, and restarts the server on its configuration."""
        self.tally.counts[RESTORE] += 1
        self.save(name, RESTORE, with_safety(self.healthy.configuration))
        output = self.site.restore()
        self.site.start_server()
        self.state = self.observe(self.healthy.configuration, self.healthy.works)
        record = Apply(self.healthy, self.state, self.healthy.works, RESTORE, [], {}, None, None)
        self.judge(f"{name}-restore", RESTORE, record, output + self.site.server_log())

    def revert(self, name):
        """Returns to the healthy state. Starts again if a revert cannot do that, as when it deletes a protected object."""
        self.tally.counts["revert"] += 1
        last = self.apply_and_accept(f"{name}-revert", "revert", "revert", with_safety(self.healthy.configuration), True)[-1]
        if last.code == APPLIED and all(bool(works) == bool(self.healthy.works[probe])
                                        for probe, works in self.state.works.items()):
            self.healthy = self.state
        else:
            self.tally.counts["restart"] += 1
            self.start()

    def run(self, seed, prefix, schema, edits):
        number = invalid = attempt = 0
        while number < edits:
            attempt += 1
            chance = random.Random(f"edit {seed} {attempt}")
            change = (api_edit if self.network.api else edit)(schema, without_moved(self.state.configuration), chance, number + 1)
            configuration = with_safety(change.configuration, chance.random() < 0.4 and schema.has_on_loss)
            override, choice = chance.random() < 0.5, chance.random()
            self.save(f"{prefix}-attempt{attempt}", change.text, configuration, chance.random() < RESTARTED)
            if self.network.api and chance.random() < UNAPPLIED:
                self.tally.counts["unapplied"] += 1
                self.save(f"{prefix}-attempt{attempt}-undo", "undo", with_safety(self.state.configuration))
                continue
            is_invalid = self.site.kiln("validate").returncode == INVALID
            if is_invalid or "changes" not in self.plan():
                self.tally.counts["invalid" if is_invalid else "unplanned"] += 1
                invalid += is_invalid
                if not is_invalid or invalid <= INVALID_APPLIES:
                    self.apply(f"{prefix}-invalid{attempt}", change.text, change.kind, configuration)
                continue
            number += 1
            was_healthy = self.state is self.healthy
            applies = self.apply_and_accept(f"{prefix}-edit{number}", change.text, change.kind, configuration, override)
            self.count(change.kind, applies)
            if applies[-1].code in (INVALID, REFUSED) and self.state is self.healthy:
                continue
            can_stay = was_healthy and applies[-1].code == APPLIED and not has_delayed_key(configuration)
            can_stay = can_stay and change.kind != "divert"  # with two equal routes, each probe may take another
            if can_stay and not any(each.changes or each.losses() for each in applies) and choice < 0.8:
                self.keep()
            elif not (can_stay and choice > 0.85):  # otherwise the next edit meets a network that may be broken
                if self.network.api and number % RESTORED_EVERY == 0:
                    self.restore(f"{prefix}-edit{number}")
                self.revert(f"{prefix}-edit{number}")

    def count(self, kind, applies):
        self.tally.kinds[kind] += 1
        self.tally.counts["changed"] += any(each.changes for each in applies)
        self.tally.counts["refused"] += applies[0].code in (INVALID, REFUSED)
        self.tally.counts["deferred"] += any(change["verb"] == "defer"
                                             for each in applies for change in each.plan.get("changes", []))


def with_safety(configuration, refuse=False):
    return configuration | {"safety": {"max-delete": 10000} | ({"on-loss": "refuse"} if refuse else {})}


def site_for(network, release):
    return (ApiSite if network.api else GuestSite)(network, release)


def soak(seeds, release, edits, directory, verbose=False, api=False):
    """Runs the seeds on the guest testbed, and returns the Tally. The files of each violation are saved below `directory`."""
    tally, schema = report.Tally(), Schema(read_schema())
    for seed in seeds:
        with closing(Session(generate(seed, api), partial(site_for, release=release), tally, directory, verbose)) as session:
            session.run(seed, f"{release}-{'api-' * api}seed{seed}", schema, edits)
    return tally


def replay(directory, release):
    """Boots the guests on the start network, applies before.toml, and judges the apply of after.toml."""
    network, before, after, case = report.load(directory)
    with closing(Session(network, partial(site_for, release=release), report.Tally(), verbose=True)) as session:
        session.apply("setup", "before.toml", "setup", with_safety(before), ["*"] * Schema(read_schema()).has_on_loss)
        if case["kind"] != "revert":
            session.keep()
        session.tally = report.Tally()
        if case["kind"] in SAVES:
            session.save("replay", case["title"], after, restart=case["kind"] != "save")
        else:
            session.count(case["kind"], [session.apply("replay", case["title"], case["kind"], after, case["allowed"])])
        return session.tally
