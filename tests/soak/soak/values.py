"""Reads the JSON Schema of the configuration, and makes plausible values for its keys."""
from .networks import NAME_SERVER, OUTSIDE, TCP_PORTS
from .tree import as_list

# The tables that do not describe logical networks.
OTHER_TABLES = {
    "audit", "bgp", "ca", "central", "checks", "clients", "cluster", "defaults", "firewall", "git", "include", "logging",
    "modules", "nodes", "northbound", "notify", "packages", "pause", "provider", "rollout", "safety", "southbound", "ssh",
    "variables", "watch", "workloads",
}
NODES = ["n1", "n2", "n9"]
NUMBERS = {"mtu": [1280, 1442, 9000], "vlan": [20, 30, 100], "priority": [50, 1500, 3000], "tcp": TCP_PORTS}
# The schema has no keys for these maps. Each entry is for the places that end in its key, with names left out.
MAPS = {
    ("switches", "ports", "options"): {"requested-chassis": NODES, "qos_max_rate": ["1000000000"]},
    ("switches", "other-config"): {"mcast_snoop": ["true"], "vlan-passthru": ["true"]},
    ("dhcp-options",): {"lease_time": [600], "router": ["10.0.1.9"], "ntp_server": [NAME_SERVER]},
    ("routers", "options"): {"chassis": NODES, "dynamic_neigh_routers": ["true"]},
    ("load-balancers", "options"): {"reject": ["true"], "skip_snat": ["true"], "neighbor_responder": ["none"]},
    ("acls", "options"): {"apply-after-lb": ["true"]},
    ("global", "options"): {"default_acl_drop": ["true"], "use_logical_dp_groups": ["true"]},
    ("records",): {"extra.test": ["10.0.1.11"], "web1.web.internal": ["10.0.1.99"]},
}


def form_of(schema):
    """Returns the first alternative of a schema. The others are for lists of it, or for variables."""
    return schema["anyOf"][0] if "type" not in schema and "anyOf" in schema else schema


def child_of(schema, key):
    if isinstance(key, int):
        return next((each["items"] for each in [schema, *schema.get("anyOf", [])] if "items" in each), {})
    return schema.get("properties", {}).get(key) or schema.get("additionalProperties") or {}


def holds_tables(schema):
    """Is true for a table of named tables, such as `switches`."""
    return (schema.get("additionalProperties") or {}).get("type") == "object"


class Schema:
    def __init__(self, document):
        tables = {key: value for key, value in document["properties"].items() if key not in OTHER_TABLES}
        self.root = document | {"properties": tables}
        self.has_on_loss = "on-loss" in document["properties"]["safety"]["properties"]

    def at(self, place):
        schema = self.root
        for key in place:
            schema = child_of(schema, key)
        return schema

    def shape(self, place):
        """Returns the keys of a place that the schema defines, without names and indexes."""
        return tuple(key for depth, key in enumerate(place) if key in self.at(place[:depth]).get("properties", {}))


class Values:
    """Prefers the names and addresses that the configuration has, so that most values are valid and have an effect."""

    def __init__(self, schema, configuration, random):
        self.schema, self.configuration, self.random = schema, configuration, random

    def names(self, table):
        return list(self.configuration.get(table, {})) or ["missing"]

    def ports(self):
        switches = self.configuration.get("switches", {})
        return [f"{name}/{port}" for name, switch in switches.items() for port in switch.get("ports", {})] or ["missing/port"]

    def new_name(self):
        return f"new{self.random.randrange(1000)}"

    def make(self, place):
        schema, choice = form_of(self.schema.at(place)), self.random.choice
        kind = as_list(schema.get("type", "string"))[0]
        if "enum" in schema:
            return choice(schema["enum"])
        if kind == "boolean":
            return not schema.get("default", False)
        if kind == "integer":
            number = choice(NUMBERS.get(place[-1], (1, 100, 10000)))
            return max(schema.get("minimum", 0), min(number, schema.get("maximum", number)))
        if kind == "array":
            return [self.make((*place, 0))]
        if kind != "object":
            return choice(self.strings(place))
        if "properties" not in schema:
            return dict([self.entry(place)])
        required = schema.get("required") or schema.get("anyOf", [{}])[0].get("required", [])
        optional = [key for key in schema["properties"] if key not in ("moved", "description")]
        keys = required + self.random.sample(optional, min(len(optional), choice([0, 1, 2])))
        return {key: self.make((*place, key)) for key in keys}

    def entry(self, place):
        """Returns a new key and its value for a map, or for a table of named tables."""
        shape, choice = self.schema.shape(place), self.random.choice
        if not holds_tables(self.schema.at(place)):
            for end, options in MAPS.items():
                if shape[-len(end):] == end:
                    key = choice(list(options))
                    return key, choice(options[key])
        public = choice(["203.0.113.2", "203.0.113.11", "203.0.113.12", "203.0.113.19", "203.0.113.80"])
        key = {"floating-ips": public, "forwards": f"{public}:80", "vips": f"{choice([public, '10.0.2.11'])}:80"}.get(shape[-1])
        key = key or self.new_name()
        return key, self.make((*place, key))

    def strings(self, place):
        choice, shape = self.random.choice, self.schema.shape(place)
        number = choice([1, 2, 3])
        own = {"web": 1, "db": 2, "app": 3, "spare": 9}.get(place[1], number) if len(place) > 1 else number
        host, subnet = f"10.0.{own}.{choice([11, 12, 50])}", f"10.0.{number}.0/24"
        group, port = "@" + choice(self.names("security-groups")), choice(self.ports())
        match = [f"tcp.dst == {choice(TCP_PORTS)}", f"ip4.src == {subnet}", f"ip4.dst == {host}", "icmp4", "ip6", "udp",
                 "tcp.dport == 22"]
        by_keys = {
            "ip shared-addresses allowed-addresses logical-ip dst-ip vip dhcp-servers servers": [host],
            "nexthop nexthops": [host, "203.0.113.1", "203.0.113.9", "10.99.0.1"],
            "gateway": ["203.0.113.9"] if "uplink" in shape else [f"10.0.{own}.254"],
            "addresses": [host, OUTSIDE[0]] if shape[0] == "address-sets"
            else ["unknown", "dynamic", f"02:00:00:00:00:07 {host}"],
            "subnet cidr": [subnet, f"10.0.{own}.0/25", f"10.0.{own}.0/28", "10.0.40.0/24"],
            "ip-prefix inbound": [subnet, f"10.0.{number}.8/29", "198.51.100.0/24", "0.0.0.0/0", "10.6.0.0/24"],
            "networks": [f"10.0.{number}.2/24", "10.0.41.1/24"],
            "address": ["203.0.113.5/24", "203.0.113.11/24", "198.18.0.2/24"],
            "external-ip": ["203.0.113.2", "203.0.113.11", "203.0.113.19"],
            "pool": [f"10.0.{own}.100-10.0.{own}.199"],
            "mac vmac external-mac": ["02:00:00:00:00:07"],
            "match": match,
            "from to": [group, port, subnet, "0.0.0.0/0"],
            "ports child-ports logical-port parent-name floating-ips": [port],
            "forwards vips": [f"{port}:80", f"{group}:80", f"{host}:80"],
            "nodes chassis chassis-name": NODES,
            "physnet": ["public", "storage"],
            "router peers": self.names("routers"),
            "switch": self.names("switches"),
            "dns-servers": [NAME_SERVER, host],
            "dns-domain": ["other.test"],
            "dns-records": self.names("dns"),
            "dhcpv4-options dhcpv6-options": self.names("dhcp-options"),
            "rate-limit ingress-rate-limit egress-rate-limit": ["100 Mbit/s"],
        }
        for keys, strings in by_keys.items():
            if shape[-1] in keys.split():
                return strings
        for table in (shape[-1], shape[-1] + "s"):  # such as `security-groups` and `meter`
            if table in self.configuration:
                return self.names(table)
        return [self.new_name()]
