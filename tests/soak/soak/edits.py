"""Derives random edits from a configuration and its schema."""
import copy
import json
import re
from dataclasses import dataclass

from .networks import SPARE_FLOATING_IP, SPARE_VIP, TCP_PORTS
from .tree import at, dotted, references, walk, word
from .values import Values, form_of, holds_tables

KINDS = {"delete": 24, "rename": 12, "mistype": 22, "change": 14, "add": 22, "add-sound": 6, "protect": 3}
# Each shape of place is equally likely, so that rare keys get as many edits as common ones. These matter more.
WEIGHTS = {("switches", "ports"): 8, ("switches",): 3, ("routers",): 2, ("security-groups",): 2,
           ("routers", "uplink", "nodes"): 4}
ROUTING_KINDS, ROUTING_INTERVAL = {"divert": 3, "add-peer": 1}, 8
RULE_LISTS = ("ingress", "egress", "acls", "policies")


@dataclass
class Edit:
    kind: str
    text: str
    configuration: dict  # after the edit


class Editor:
    """Makes one edit. Each kind is a method that changes self.tables and returns a description, or None if it does not apply."""

    def __init__(self, schema, configuration, random):
        self.schema, self.random = schema, random
        self.tables = copy.deepcopy(configuration)
        self.values = Values(schema, self.tables, random)

    def pick(self, wanted):
        shapes = {}
        for place, value in walk(self.tables):
            if place[0] in self.schema.root["properties"] and wanted(place, value):
                shapes.setdefault((self.schema.shape(place), self.is_named(place)), []).append(place)
        weights = [WEIGHTS.get(shape, 1) if named or shape[-1] == "nodes" else 1 for shape, named in shapes]
        return self.random.choice(self.random.choices(list(shapes.values()), weights)[0])

    def is_named(self, place):
        return holds_tables(self.schema.at(place[:-1]))

    def put(self, place, value):
        at(self.tables, place[:-1])[place[-1]] = value
        return f"{dotted(place)} = {json.dumps(value)}"

    def remove(self, place):
        parent = at(self.tables, place[:-1])
        del parent[place[-1]]
        if parent == []:
            self.remove(place[:-1])

    def delete(self):
        place = self.pick(lambda place, _: len(place) > 1)
        if not self.is_named(place) or self.random.random() < 0.1:
            text = f"{dotted(place)}, which was {json.dumps(at(self.tables, place))[:100]}"
            self.remove(place)
            return text
        protected = " (protected)" * bool(at(self.tables, (*place, "protect")))
        self.remove(place)
        users = []
        while found := references(self.tables, place):
            users.append(self.remove_reference(found[0], word(place[-1])))
        return dotted(place) + protected + (f", and its use in {', '.join(map(dotted, users))}" if users else "")

    def remove_reference(self, place, name):
        rule = next((place[:depth + 2] for depth, key in enumerate(place) if key in RULE_LISTS), None)
        others = [part for part in at(self.tables, place).split(",") if not name.search(part)]
        if others and not rule:
            self.put(place, ",".join(others))
        else:
            self.remove(rule or place)
        return rule or place

    def rename(self):
        place = self.pick(lambda place, _: self.is_named(place))
        name, parent = f"{place[-1]}x", at(self.tables, place[:-1])
        table = parent[name] = parent.pop(place[-1])
        if self.random.random() < 0.9:
            for where in references(self.tables, place):
                self.put(where, word(place[-1]).sub(name, at(self.tables, where)))
        if self.random.random() < 0.5:
            table["moved"] = "/".join(place[1::2])
        protected = " (protected)" * bool(table.get("protect"))
        return f"{dotted(place)}{protected} to {name}, {'with' if 'moved' in table else 'without'} moved"

    def mistype(self):
        place = self.pick(lambda _, value: isinstance(value, str | int) and not isinstance(value, bool))
        value, parent = at(self.tables, place), at(self.tables, place[:-1])
        if "." in str(place[-1]) and self.random.random() < 0.5:  # the key is an address
            key = self.typo(place[-1])
            parent[key] = parent.pop(place[-1])
            return f"{dotted(place)} as {key}"
        wrong = self.typo(str(value))
        return f"{self.put(place, int(wrong) if isinstance(value, int) else wrong)}, which was {json.dumps(value)}"

    def typo(self, text):
        if (digits := [match.start() for match in re.finditer(r"\d", text)]) and (text.isdigit() or self.random.random() < 0.8):
            index = self.random.choice(digits)
            return text[:index] + self.random.choice("123999".replace(text[index], "")) + text[index + 1:]
        index = self.random.randrange(len(text))
        return text[:index] + self.random.choice(["", text[index] * 2]) + text[index + 1:]

    def change(self):
        place = self.pick(lambda _, value: not isinstance(value, dict | list))
        value = at(self.tables, place)
        other = not value if isinstance(value, bool) else self.values.make(place)
        return f"{self.put(place, other)}, which was {json.dumps(value)}"

    def add(self):
        place = () if self.random.random() < 0.08 else self.pick(lambda _, value: isinstance(value, dict | list))
        holder, schema = at(self.tables, place), form_of(self.schema.at(place))
        if isinstance(holder, list):
            holder.append(None)
            return self.put((*place, len(holder) - 1), self.values.make((*place, 0)))
        if "properties" not in schema:
            key, value = self.values.entry(place)
            return self.put((*place, key), value)
        if not (unwritten := [key for key in schema["properties"] if key not in holder]):
            return None
        place = (*place, self.random.choice(unwritten))
        return self.put(place, self.values.make(place))

    def protect(self):
        place = (*self.pick(lambda place, _: self.is_named(place)), "protect")
        return self.put(place, not at(self.tables, place))

    def add_sound(self):
        """Adds something that cannot harm what exists."""
        choice, name, number = self.random.choice, self.values.new_name(), self.random.randrange(100, 250)
        switch, router, group = (choice(self.values.names(table)) for table in ("switches", "routers", "security-groups"))
        target = choice([port for port in self.values.ports()
                         if at(self.tables, ("switches", port.split("/")[0], "router")) == "edge"] or ["missing/port"])
        place, value = choice([
            (("switches", switch, "ports", name), {}),
            (("switches", switch, "ports", name), {"security-groups": [group]}),
            (("switches", name), {"subnet": f"10.1.{number}.0/24", "router": router, "ports": {f"{name}p": {}}}),
            (("routers", name), {}),
            (("routers", "edge", "routes", name), {"ip-prefix": f"10.2.{number}.0/24", "nexthop": "203.0.113.1"}),
            (("routers", "edge", "floating-ips", SPARE_FLOATING_IP), target),
            (("routers", "edge", "forwards", f"{SPARE_VIP}:80"), f"{target}:80"),
            (("load-balancers", name), {"router": "edge", "vips": {f"10.8.1.{number}:80": f"{target}:80"}}),
            (("security-groups", name), {"ingress": [{"tcp": 22}]}),
            (("security-groups", group, "ingress"), [{"from": "10.0.0.0/8", "tcp": choice(TCP_PORTS)}]),
        ])
        if isinstance(value, list):
            value = (at(self.tables, place) or []) + value
        elif at(self.tables, place) is not None or place[-1].split(":")[0] in json.dumps(self.tables):
            return None
        if len(place) > 2 and at(self.tables, place[:2]) is None:
            return None
        at(self.tables, place[:-2]).setdefault(place[-2], {})
        return self.put(place, value)

    def add_peer(self):
        if "edge" not in self.values.names("routers"):
            return None
        name, subnet = self.values.new_name(), f"10.3.{self.random.randrange(250)}.0/24"
        if name in json.dumps(self.tables) or subnet in json.dumps(self.tables):
            return None
        return " and ".join([self.put(("routers", name), {"peers": ["edge"]}),
                             self.put(("switches", name), {"subnet": subnet, "router": name, "ports": {"p": {}}})])

    def divert(self):
        """Sends the packets for one port, from one subnet or for the outside to the outside or to a free address."""
        choice, name = self.random.choice, self.values.new_name()
        addresses = [value for place, value in walk(self.tables) if place[-1] == "ip" and re.fullmatch(r"10[.\d]+", str(value))]
        if not addresses or "edge" not in self.values.names("routers"):
            return None
        host, other = choice(addresses), choice(addresses)
        subnet, free = host.rpartition(".")[0] + ".0/24", other.rpartition(".")[0] + ".77"
        table, rule = choice([
            ("routes", {"ip-prefix": f"{host}/32", "nexthop": choice([free, "203.0.113.1"])}),
            ("routes", {"ip-prefix": "0.0.0.0/0", "nexthop": free}),
            ("routes", {"ip-prefix": f"{host}/32", "policy": "src-ip", "nexthop": free}),
            ("policies", {"priority": 50, "match": f"ip4.src == {subnet}", "action": "reroute", "nexthops": [free]}),
        ])
        self.tables["routers"]["edge"].setdefault(table, {})
        return self.put(("routers", "edge", table, name), rule)


def edit(schema, configuration, random, number):
    """Returns an edit that changes the configuration. It may be invalid."""
    # Routing needs several values that fit each other, which edits of single places seldom produce.
    kinds = ROUTING_KINDS if number % ROUTING_INTERVAL == 0 else KINDS
    while True:
        kind, editor = random.choices(list(kinds), kinds.values())[0], Editor(schema, configuration, random)
        kinds = KINDS
        text = getattr(editor, kind.replace("-", "_"))()
        if text and editor.tables != configuration:
            return Edit(kind, f"{kind} {text}", editor.tables)


def without_moved(configuration):
    """`moved` is needed only for the apply that renames."""
    result = copy.deepcopy(configuration)
    for _, table in list(walk(result)):
        if isinstance(table, dict):
            table.pop("moved", None)
    return result
