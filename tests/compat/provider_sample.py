#!/usr/bin/env python3
"""Records the objects, tokens and routes of a released provider, or compares a running provider with them.

usage: provider_sample.py create|check-objects|record-routes|check-routes DIRECTORY

$PROVIDER is the server's address. Trying the routes replaces the sample's objects. `create` binds a port in the
sandbox that ovs-vsctl leads to.
"""

import http.client
import json
import os
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

from interface import find_breaks, read_snapshot, write_snapshot
from interface_facts import Fact, collect, document_facts

# In an order in which they can be deleted.
COLLECTIONS = ("floatingips", "routers", "ports", "subnets", "networks", "security-group-rules", "security-groups")
POOLS = "subnetpools"  # c8faa6a0 lacks them, and everything else in create_later_objects()
NETWORKING, IDENTITY = 9696, 35357
VARIABLE_PART = re.compile(r"kiln1\.[\w.-]+|[0-9a-f-]{32,36}")


def singular(collection: str) -> str:
    return collection.replace("-", "_")[:-1]


class Provider:
    """A client that keeps the status and the field types of each response as facts."""

    def __init__(self, token: str = "") -> None:
        self.token = token
        self.issued = ""
        self.has_pools = False
        self.facts: list[Fact] = []

    def send(self, method: str, path: str, body: Any = None, port: int = NETWORKING, subject: str = "",
             refusal: int = 0) -> Any:
        connection = http.client.HTTPConnection(os.environ["PROVIDER"], port, timeout=60)
        connection.request(method, path, None if body is None else json.dumps(body),
                           {"X-Auth-Token": self.token, "X-Subject-Token": subject})
        response = connection.getresponse()
        text = response.read().decode()
        connection.close()
        if (response.status if response.status >= http.HTTPStatus.BAD_REQUEST else 0) != refusal:
            sys.exit(f"{method} {path}: {response.status} {text}")
        self.issued = response.getheader("X-Subject-Token", "")
        route = f"{method} :{port}{VARIABLE_PART.sub('ID', path)}"
        self.facts.append((f"route {route}", str(response.status)))
        if not text.startswith("{") or path == "/openapi.json":
            return text
        self.facts += document_facts(route, json.loads(text))
        return json.loads(text)

    def log_in(self) -> str:
        user = {"name": "admin", "password": os.environ["PROVIDER_PASSWORD"]}
        self.send("POST", "/v3/auth/tokens",
                  {"auth": {"identity": {"methods": ["password"], "password": {"user": user}}}}, IDENTITY)
        return self.issued

    def create(self, collection: str, **attributes: Any) -> str:
        key = singular(collection)
        return str(self.send("POST", f"/v2.0/{collection}", {key: attributes})[key]["id"])

    def by_id(self, collection: str) -> dict[str, Any]:
        return {item["id"]: item for item in self.send("GET", f"/v2.0/{collection}")[singular(collection) + "s"]}


def create_objects(api: Provider) -> None:
    outside = api.create("networks", name="outside", **{
        "router:external": True, "provider:network_type": "flat", "provider:physical_network": "public"})
    api.create("subnets", network_id=outside, cidr="203.0.113.0/24", ip_version=4, enable_dhcp=False)
    inside = api.create("networks", name="inside", description="a tenant network")
    api.send("PUT", f"/v2.0/networks/{inside}/tags/blue")
    subnet = api.create("subnets", network_id=inside, cidr="10.7.0.0/24", ip_version=4, dns_nameservers=["10.7.0.53"])
    router = api.create("routers", name="edge", external_gateway_info={"network_id": outside})
    api.send("PUT", f"/v2.0/routers/{router}/add_router_interface", {"subnet_id": subnet})
    group = api.create("security-groups", name="web")
    api.create("security-group-rules", security_group_id=group, direction="ingress", protocol="tcp",
               port_range_min=80, port_range_max=80, remote_ip_prefix="198.51.100.0/24")
    port = api.create("ports", name="vm", network_id=inside, security_groups=[group],
                      allowed_address_pairs=[{"ip_address": "10.7.0.200"}])
    api.create("floatingips", floating_network_id=outside, port_id=port)
    project = api.send("POST", "/v3/projects", {"project": {"name": "tenant"}}, IDENTITY)["project"]["id"]
    api.send("PUT", f"/v2.0/quotas/{project}", {"quota": {"port": 7}})


def create_later_objects(api: Provider) -> None:
    """A subnet from a pool, a router in a zone, a port forwarding, a DNS name and a virtual port."""
    outside = next(key for key, network in api.by_id("networks").items() if network["name"] == "outside")
    pool = api.create(POOLS, name="tenants", prefixes=["10.8.0.0/16"], default_prefixlen=24)
    network = api.create("networks", name="pooled", dns_domain="pooled.test.")
    subnet = api.create("subnets", network_id=network, subnetpool_id=pool, ip_version=4)
    router = api.create("routers", name="zoned", availability_zone_hints=["east"],
                        external_gateway_info={"network_id": outside})
    api.send("PUT", f"/v2.0/routers/{router}/add_router_interface", {"subnet_id": subnet})
    for route in ("add_extraroutes", "remove_extraroutes"):
        api.send("PUT", f"/v2.0/routers/{router}/{route}",
                 {"router": {"routes": [{"destination": "10.9.0.0/24", "nexthop": "10.8.0.9"}]}})
    api.create("ports", name="virtual", network_id=network, fixed_ips=[{"ip_address": "10.8.0.100"}])
    port = api.create("ports", name="parent", network_id=network, dns_name="parent",
                      allowed_address_pairs=[{"ip_address": "10.8.0.100"}])
    floating = api.create("floatingips", floating_network_id=outside)
    api.send("POST", f"/v2.0/floatingips/{floating}/port_forwardings",
             {"port_forwarding": {"internal_port_id": port, "internal_port": 22, "external_port": 2222}})


def create_noted_ports(api: Provider) -> None:
    """`bound` was in use when its address became an address pair, and `released` is no longer a virtual port."""
    parent = next(port for port in api.by_id("ports").values() if port["name"] == "parent")
    addresses = {"bound": "10.8.0.101", "released": "10.8.0.102"}
    ids = {name: api.create("ports", name=name, network_id=parent["network_id"], fixed_ips=[{"ip_address": address}])
           for name, address in addresses.items()}
    subprocess.run(["ovs-vsctl", "add-port", "br-int", "bound", "--", "set", "Interface", "bound", "type=dummy",
                    f"external_ids:iface-id={ids['bound']}"], check=True)
    await_port(api, ids["bound"], "ACTIVE")
    pairs = parent["allowed_address_pairs"] + [{"ip_address": address} for address in addresses.values()]
    for listed in (pairs, pairs[:-1]):
        api.send("PUT", f"/v2.0/ports/{parent['id']}", {"port": {"allowed_address_pairs": listed}})
    subprocess.run(["ovs-vsctl", "del-port", "bound"], check=True)
    await_port(api, ids["bound"], "DOWN")


def await_port(api: Provider, port: str, status: str) -> None:
    deadline = time.monotonic() + 60
    while api.by_id("ports")[port]["status"] != status:
        if time.monotonic() > deadline:
            sys.exit(f"port {port} did not become {status}")
        time.sleep(0.1)


def forwardings(api: Provider) -> dict[str, Any]:
    """The port forwardings by their paths."""
    paths = [f"/v2.0/floatingips/{floating}/port_forwardings" for floating in api.by_id("floatingips")]
    return {f"{path}/{item['id']}": item for path in paths for item in api.send("GET", path)["port_forwardings"]}


def read_objects(api: Provider) -> dict[str, Any]:
    projects = api.send("GET", "/v3/projects", port=IDENTITY)["projects"]
    later = {POOLS: api.by_id(POOLS), "port_forwardings": forwardings(api)} if api.has_pools else {}
    return {name: api.by_id(name) for name in COLLECTIONS} | later | {
        "quotas": api.send("GET", "/v2.0/quotas")["quotas"],
        "projects": {project["name"]: project["id"] for project in projects}}


def differences(stored: Any, shown: Any, path: str = "") -> Iterator[str]:
    """Objects may have gained fields."""
    if isinstance(stored, dict) and isinstance(shown, dict):
        for key, value in stored.items():
            yield from differences(value, shown.get(key, "missing"), f"{path}/{key}")
    elif isinstance(stored, list) and isinstance(shown, list) and len(stored) == len(shown):
        for index, value in enumerate(stored):
            yield from differences(value, shown[index], f"{path}/{index}")
    elif stored != shown:
        yield f"{path}: was {stored}, is {shown}"


def try_collection(api: Provider, collection: str, project: str) -> None:
    """The objects of the configuration are read-only, and belong to no project."""
    for identifier in [key for key, found in api.by_id(collection).items() if found["project_id"] == project]:
        item = f"/v2.0/{collection}/{identifier}"
        api.send("GET", item)
        if collection != "security-group-rules":
            api.send("PUT", item, {singular(collection): {"description": "changed"}})
            api.send("PUT", f"{item}/tags", {"tags": ["red"]})
            for method in ("PUT", "GET", "DELETE"):
                api.send(method, f"{item}/tags/blue")
            for method in ("GET", "DELETE"):
                api.send(method, f"{item}/tags")
        if collection == "routers":
            for port in api.by_id("ports").values():
                if (port["device_owner"], port["device_id"]) == ("network:router_interface", identifier):
                    api.send("PUT", f"{item}/remove_router_interface", {"port_id": port["id"]})
        api.send("DELETE", item)
        api.send("GET", item, refusal=404)


def try_identity(api: Provider, project: str) -> None:
    for path in ("/", "/v3", "/v3/auth/projects", "/v3/domains", "/v2.0/tenants", f"/v3/projects/{project}"):
        api.send("GET", path, port=IDENTITY)
    api.send("DELETE", f"/v3/projects/{project}", port=IDENTITY)
    token = api.log_in()
    for method in ("GET", "HEAD", "DELETE"):
        api.send(method, "/v3/auth/tokens", port=IDENTITY, subject=token)
    credentials = {"username": "admin", "password": os.environ["PROVIDER_PASSWORD"]}
    access = api.send("POST", "/v2.0/tokens", {"auth": {"passwordCredentials": credentials}}, IDENTITY)["access"]
    for method in ("GET", "DELETE"):
        api.send(method, f"/v2.0/tokens/{access['token']['id']}", port=IDENTITY)


def try_later_routes(api: Provider) -> None:
    for path in forwardings(api):
        api.send("GET", path)
        api.send("PUT", path, {"port_forwarding": {"external_port": 2200}})
        api.send("DELETE", path)
        api.send("GET", path, refusal=404)
    api.send("GET", "/v2.0/availability_zones")
    user = api.send("GET", "/v3/auth/tokens", port=IDENTITY, subject=api.token)["token"]["user"]["id"]
    api.send("GET", f"/v3/users/{user}/projects", port=IDENTITY)


def route_facts(api: Provider) -> Iterator[Fact]:
    projects = read_objects(api)["projects"]
    project = projects["tenant"]
    if api.has_pools:
        try_later_routes(api)
    for collection in (*COLLECTIONS, POOLS) if api.has_pools else COLLECTIONS:
        try_collection(api, collection, projects["admin"])
    quota = f"/v2.0/quotas/{project}"
    for path in ("/", "/v2.0/extensions", "/v2.0/agents", quota, f"{quota}/default", f"{quota}/details"):
        api.send("GET", path)
    api.send("DELETE", quota)
    try_identity(api, project)
    create_objects(api)
    if api.has_pools:
        create_later_objects(api)
    for port in (NETWORKING, IDENTITY):
        api.send("GET", "/healthz", port=port)
        for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", api.send("GET", "/metrics", port=port), re.MULTILINE):
            yield f"metric {name}", kind
    for path, methods in json.loads(api.send("GET", "/openapi.json"))["paths"].items():
        yield f"openapi {path}", " ".join(methods.keys() - {"parameters"})
    yield from api.facts


def create_sample(path: pathlib.Path) -> None:
    api = Provider()
    api.token, revoked = api.log_in(), api.log_in()
    api.send("DELETE", "/v3/auth/tokens", port=IDENTITY, subject=revoked)
    create_objects(api)
    api.has_pools = f"/v2.0/{POOLS}" in json.loads(api.send("GET", "/openapi.json"))["paths"]
    if api.has_pools:
        create_later_objects(api)
        create_noted_ports(api)
    path.write_text(json.dumps({"token": api.token, "revoked": revoked, "objects": read_objects(api)}, indent=1) + "\n")


def main(command: str, directory: pathlib.Path) -> list[str]:
    """Returns the problems."""
    if command == "create":
        create_sample(directory / "objects.json")
        return []
    sample = json.loads((directory / "objects.json").read_text())
    api = Provider(sample["token"])
    api.has_pools = POOLS in sample["objects"]
    if command == "check-objects":
        Provider(sample["revoked"]).send("GET", "/v2.0/networks", refusal=401)
        return list(differences(sample["objects"], read_objects(api)))
    if command == "record-routes":
        write_snapshot(collect(route_facts(api)), directory / "routes.txt")
        return []
    if command == "check-routes":
        return find_breaks(read_snapshot(directory / "routes.txt"), collect(route_facts(api)))
    return [f"unknown command {command}"]


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit("\n".join(main(sys.argv[1], pathlib.Path(sys.argv[2]))) or 0)
