"""Requests to a Networking API, and what their answers reveal about its objects."""
import http.client
import json
from dataclasses import dataclass

# The ids of the projects in Neutron. Each has one user, with the same name.
PROJECTS = {"admin": "ad" * 16, "alice": "a1" * 16, "bob": "b0" * 16}
MEMBERS = ("alice", "bob")
# In an order in which each can be deleted.
COLLECTIONS = ("floatingips", "ports", "routers", "subnets", "networks", "subnetpools", "security-groups", "security-group-rules")
INTERFACE, GATEWAY, FLOATING = "network:router_interface", "network:router_gateway", "network:floatingip"


def singular(collection):
    return collection.rpartition("/")[2].replace("-", "_").removesuffix("s")


@dataclass
class Exchange:
    caller: str
    method: str
    path: str  # from /v2.0/
    body: dict | None = None
    headers: dict | None = None
    status: int = 0
    answer: dict | None = None
    undoes: bool = False  # it deletes what the previous request has created

    @property
    def succeeded(self):
        return self.status < 300

    @property
    def error(self):
        return (self.answer or {}).get("NeutronError", {}).get("type", "")

    @property
    def message(self):
        return (self.answer or {}).get("NeutronError", {}).get("message", "")

    @property
    def parts(self):
        return self.path.partition("?")[0].split("/")

    @property
    def route(self):
        """The method and the path without its ids, such as `PUT routers/add_router_interface`."""
        return f"{self.method} {'/'.join(self.parts[::2])}"

    @property
    def given(self):
        """The attributes in the body."""
        inner = next(iter((self.body or {}).values()), {})
        return inner if isinstance(inner, dict) else self.body


def http_request(port, method, path, body, headers):
    """Returns the status, the parsed body and the headers of the response."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=300)
    try:
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json", **headers})
        response = connection.getresponse()
        text = response.read()
    finally:
        connection.close()
    return response.status, json.loads(text) if text.startswith(b"{") else None, response.headers


def ask_neutron(exchange):
    roles = "admin,member,reader" if exchange.caller == "admin" else "member,reader"
    caller = {"X-User-Id": exchange.caller, "X-Project-Id": PROJECTS[exchange.caller], "X-Roles": roles}
    exchange.status, exchange.answer, _ = http_request(9697, exchange.method, "/v2.0/" + exchange.path, exchange.body,
                                                       caller | (exchange.headers or {}))
    return exchange


class Cloud:
    """Neutron's objects, as its answers have last shown them."""

    def __init__(self):
        self.objects = {singular(collection): {} for collection in (*COLLECTIONS, "port_forwardings")}
        self.deleted = {kind: [] for kind in self.objects}
        self.had_no_snat = set()  # the routers that had a gateway without SNAT
        self.last_refused = ""  # the method and path of the previous request, if Neutron refused it
        self.has_guests = False  # whether the ports have interfaces on the chassis

    def all(self, kind, **attributes):
        return [one for one in self.objects[kind].values() if all(one.get(key) == value for key, value in attributes.items())]

    def get(self, kind, identifier):
        return self.objects[kind].get(identifier, {})

    def find(self, identifier):
        return next((objects[identifier] for objects in self.objects.values() if identifier in objects), {})

    def guests(self):
        return [port for port in self.all("port") if not port["device_owner"].startswith("network:")]

    def parents_of(self, port):
        """The ports that have one of its addresses as an allowed address pair."""
        return [other for other in self.all("port", network_id=port["network_id"]) if other["id"] != port["id"]
                and any(pair["ip_address"] in addresses_of(port) for pair in other["allowed_address_pairs"])]

    def is_in_use(self, port):
        """Whether the port shares an address, or a floating IP or forwarding leads to it."""
        return bool(self.parents_of(port) or port["allowed_address_pairs"] or self.all("floatingip", port_id=port["id"])
                    or self.all("port_forwarding", internal_port_id=port["id"]))

    def note(self, exchange):
        self.last_refused = "" if exchange.succeeded else f"{exchange.method} {exchange.path}"
        if not exchange.succeeded or "fields=" in exchange.path:
            return
        parts = exchange.parts
        if exchange.method == "DELETE" and len(parts) % 2 == 0 and singular(parts[-2]) in self.objects:
            self.forget(singular(parts[-2]), parts[-1])
        if parts[-1] == "remove_router_interface":
            self.forget("port", exchange.answer["port_id"])  # the next list shows it again if it has another subnet
        for key, value in (exchange.answer or {}).items():
            kind = singular(key)
            if kind not in self.objects:
                continue
            listed = value if isinstance(value, list) else [value]
            if (exchange.caller, exchange.method, exchange.path) == ("admin", "GET", parts[0]):
                for identifier in [known for known in self.objects[kind] if known not in {one["id"] for one in listed}]:
                    self.forget(kind, identifier)
            for one in sorted(listed, key=stable_order):
                self.remember(kind, one | ({"floatingip_id": parts[1]} if kind == "port_forwarding" else {}))

    def remember(self, kind, one):
        self.objects[kind][one["id"]] = self.get(kind, one["id"]) | one
        if (one.get("external_gateway_info") or {}).get("enable_snat") is False:
            self.had_no_snat.add(one["id"])
        for rule in sorted(one.get("security_group_rules", []), key=stable_order):
            self.remember("security_group_rule", rule)

    def forget(self, kind, identifier):
        if gone := self.objects[kind].pop(identifier, None):
            self.deleted[kind].append(gone)
        for part, attribute in (("subnet", "network_id"), ("security_group_rule", "security_group_id"),
                                ("security_group_rule", "remote_group_id"), ("port_forwarding", "floatingip_id"),
                                ("port_forwarding", "internal_port_id"), ("port", "device_id")):
            for one in self.all(part, **{attribute: identifier}):
                self.forget(part, one["id"])


def stable_order(one):
    """Neutron lists objects by their random ids, which must not change the course of a seed."""
    return [str(one.get(key)) for key in ("project_id", "name", "device_owner", "direction", "ethertype")]


def addresses_of(port):
    return [fixed["ip_address"] for fixed in port["fixed_ips"]]
