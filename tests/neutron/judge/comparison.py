"""Finds the differences between two answers, or two sets of packets. Both sides use Neutron's names."""
import json
from dataclasses import dataclass

from .api import FLOATING, Cloud, Exchange, singular

ABSENT = "(absent)"
# Only their presence is compared.
VOLATILE = ("created_at", "updated_at", "revision_number")
ORDERED = ("dns_nameservers",)


@dataclass
class Case:
    """One difference."""
    aspect: str  # status, field, object, setting or connection
    where: str  # the route, the attribute as KIND.NAME, the kind of object, or the setting
    theirs: object
    ours: object
    subject: dict  # Neutron's object, or the connection
    cloud: Cloud
    request: Exchange | None = None

    def __str__(self):
        def text(value):
            return f"{value.status} {value.error} {value.message}".strip() if isinstance(value, Exchange) else json.dumps(value)

        sent = self.request
        context = f"{sent.caller}: {sent.method} {sent.path} {json.dumps(sent.body)}" if sent else ""
        subject = "" if self.aspect == "status" else json.dumps(self.subject)
        return "\n    ".join(filter(None, [f"{self.aspect} of {self.where}", context, subject, f"Neutron: {text(self.theirs)}",
                                           f"kiln:    {text(self.ours)}"]))


def canonical(value):
    if isinstance(value, list):
        return sorted(map(canonical, value), key=lambda one: json.dumps(one, sort_keys=True))
    return {key: canonical(one) for key, one in value.items()} if isinstance(value, dict) else value


def has_objects(value):
    return isinstance(value, list) and all(isinstance(one, dict) and "id" in one for one in value)


def field_differences(kind, theirs, ours):
    for key in sorted(theirs.keys() | ours.keys()):
        their_value, our_value = theirs.get(key, ABSENT), ours.get(key, ABSENT)
        if key in VOLATILE and ABSENT not in (their_value, our_value):
            continue
        if key == "security_group_rules" and has_objects(their_value) and has_objects(our_value):
            yield from list_differences(singular(key), their_value, our_value)
        elif their_value != our_value if key in ORDERED else canonical(their_value) != canonical(our_value):
            yield "field", f"{kind}.{key}", canonical(their_value), canonical(our_value), theirs


def identity(one):
    return one["device_id" if one.get("device_owner") == FLOATING else "id"]


def list_differences(kind, theirs, ours):
    theirs, ours = ({identity(one): one for one in side} for side in (theirs, ours))
    for identifier in theirs | ours:
        if identifier in theirs and identifier in ours:
            yield from field_differences(kind, theirs[identifier], ours[identifier])
        else:
            sides = ["listed" if identifier in side else ABSENT for side in (theirs, ours)]
            yield "object", kind, *sides, theirs.get(identifier) or ours[identifier]


def body_differences(request, theirs, ours):
    if "_router_interface" in request.path:
        yield from field_differences("interface", theirs, ours)
        return
    for key in sorted(theirs.keys() | ours.keys()):
        their_value, our_value = theirs.get(key, ABSENT), ours.get(key, ABSENT)
        if isinstance(their_value, dict) and isinstance(our_value, dict):
            yield from field_differences(key, their_value, our_value)
        elif has_objects(their_value) and has_objects(our_value):
            yield from list_differences(singular(key), their_value, our_value)
        elif key.endswith("_links"):  # they have the server's address
            yield from field_differences("list", *({"links": [link["rel"] for link in side.get(key, [])]} for side in (theirs, ours)))
        elif their_value != our_value if "sort_key" in request.path else canonical(their_value) != canonical(our_value):
            yield "field", f"list.{key}", their_value, our_value, {}


def answer_differences(theirs, ours, cloud):
    if (theirs.status, theirs.error) != (ours.status, ours.error):
        named = [cloud.find(part) for part in theirs.parts[1:2]]
        return [Case("status", theirs.route, theirs, ours, named[0] if named else {}, cloud, theirs)]
    if not theirs.succeeded:
        return []
    return [Case(*found, cloud, theirs) for found in body_differences(theirs, theirs.answer or {}, ours.answer or {})]


def packet_differences(plan, theirs, ours, cloud):
    cases = [Case("setting", where.removeprefix("port."), their_value, our_value, cloud.get("port", port), cloud)
             for port in plan["hosts"]
             for _, where, their_value, our_value, _ in field_differences("port", theirs["settings"][port], ours["settings"][port])]
    paths = zip(plan["connections"], theirs["connections"], ours["connections"], strict=True)
    return cases + [Case("connection", connection["service"], their_path, our_path, connection, cloud)
                    for connection, their_path, our_path in paths
                    if canonical(their_path) != canonical(our_path)]
