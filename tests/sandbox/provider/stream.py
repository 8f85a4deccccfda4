#!/usr/bin/env python3
"""stream.py SEED ADDRESS…: 16 clients send valid and invalid requests to these servers until the file `stop` exists.

It then checks that every confirmed change holds, that each object has all its rows and no row lacks its object, and that no
address is given out twice. It appends a line to `progress` for each confirmed change.
"""

import collections
import concurrent.futures
import http.client
import pathlib
import random
import sys
import time

from client import Client, nbctl, new_id, one_of

COLLECTIONS = ("networks", "subnets", "ports", "routers", "floatingips", "security-groups", "security-group-rules")
JUNK = (None, "", "x", -1, 2**70, 1.5, True, [], [None], [{}], {}, {"network_id": 3}, "10.0.0.1/33", "\0", "é" * 300)


class Stream:
    def __init__(self, seed, addresses, outside):
        self.random = random.Random(seed)
        self.clients = [Client("admin", address) for address in addresses]
        self.outside = outside
        self.created, self.deleted, self.touched = set(), set(), set()

    def pick(self, collection):
        return self.random.choice(KNOWN[collection][-12:] or [new_id()])

    def attributes(self, collection):
        number = self.random.randrange(6)
        return {
            "networks": {"mtu": 1300 + number},
            "subnets": {"network_id": self.pick("networks"), "cidr": f"10.{number}.0.0/28", "ip_version": 4},
            "ports": {"network_id": self.pick("networks"), "security_groups": [self.pick("security-groups")] * (number % 2),
                      "extra_dhcp_opts": [{"opt_name": "mtu", "opt_value": "1280"}] * (number // 4)},
            "routers": {"external_gateway_info": {"network_id": self.outside}},
            "floatingips": {"floating_network_id": self.outside, "port_id": self.pick("ports") if number else None},
            "security-groups": {"name": str(number)},
            "security-group-rules": {"security_group_id": self.pick("security-groups"), "direction": "ingress", "remote_group_id": self.pick("security-groups")},
        }[collection]

    def request(self):
        # A server sends the creations of ports without waiting for each other, so all clients create ports half the time.
        if time.monotonic() % 0.4 < 0.2:
            return "POST", "ports", {"port": {"network_id": self.pick("networks"), "description": new_id()}}
        collection = self.random.choice(COLLECTIONS + ("ports",) * 4)
        attributes, dice = self.attributes(collection), self.random.random()
        if dice < 0.15:
            attributes[self.random.choice([*attributes, "name", "fixed_ips", "routes"])] = self.random.choice(JUNK)
        if dice < 0.6:
            attributes["description"] = new_id()
            return "POST", collection, {one_of(collection): attributes}
        if dice < 0.75:
            return "PUT", f"routers/{self.pick('routers')}/{'add' if dice < 0.71 else 'remove'}_router_interface", {"subnet_id": self.pick("subnets")}
        if dice < 0.85:
            changes = {key: value for key, value in attributes.items() if "network_id" not in key}
            return "PUT", f"{collection}/{self.pick(collection)}", {one_of(collection): changes}
        return "DELETE", f"{collection}/{self.pick(collection)}", None

    def run(self):
        while not pathlib.Path("stop").exists():
            method, path, body = self.request()
            if method == "DELETE":
                self.touched.add(path)
            try:
                status, answer = self.random.choice(self.clients).send(method, path, body)
            except (OSError, http.client.HTTPException):
                time.sleep(0.05)
                continue
            assert status in (200, 201, 204, 400, 404, 405, 409, 503), (method, path, body, status, answer)
            assert "Contention" not in str(answer), (method, path, body, answer)
            assert "northbound database" not in str(answer) or status == 503, (method, path, body, answer)
            if status == 201:
                KNOWN[path].append(answer[one_of(path)]["id"])
                self.created.add(f"{path}/{answer[one_of(path)]['id']}")
            if status == 204:
                self.deleted.add(path)
            if status < 300:
                with open("progress", "a") as progress:
                    progress.write("\n")


KNOWN = collections.defaultdict(list)


def marks(table):
    """How many rows of the table each object has."""
    words = nbctl("--bare", "--columns=external_ids", "list", table).split()
    return collections.Counter(word.split("/")[-1] for word in words if word.startswith("kiln-owner=@api") and "closed" not in word)


def check_rows(objects):
    def ids(collection, rows=lambda thing: 1):
        return collections.Counter({thing["id"]: int(rows(thing)) for thing in objects[collection]})

    def is_link(port):
        return port["device_owner"].startswith("network:")

    inner = collections.Counter(port["device_id"] for port in objects["ports"] if port["device_owner"] == "network:router_interface")
    # A network gets its DHCP exception with the first secured port, and may keep it after the last.
    served = {subnet["network_id"] for subnet in objects["subnets"] if subnet["enable_dhcp"] and subnet["ip_version"] == 4}
    secured = {port["network_id"] for port in objects["ports"] if port["port_security_enabled"]}
    acls = marks("ACL")
    dhcp = collections.Counter(f"dhcp.{network}" for network in served if network in secured or f"dhcp.{network}" in acls)
    wanted = {
        "Logical_Switch": ids("networks"),
        "Logical_Switch_Port": ids("ports") + ids("floatingips"),
        "Logical_Router": ids("routers"),
        "Logical_Router_Port": ids("ports", is_link),
        "DHCP_Options": ids("subnets") + ids("ports", lambda port: bool(port["extra_dhcp_opts"] and port["fixed_ips"])),
        "Port_Group": ids("security-groups"),
        "ACL": ids("security-group-rules") + ids("security-groups", lambda group: 4) + dhcp,
        "NAT": ids("floatingips", lambda ip: bool(ip["port_id"])) + ids("routers", lambda router: inner[router["id"]] * bool(router["external_gateway_info"])),
    }
    for table, counts in wanted.items():
        assert marks(table) == counts, (table, marks(table) - counts, counts - marks(table))


def check(api, streams):
    api.create("networks")  # a write brings the replica up to date
    objects = {collection: api.list(collection) for collection in COLLECTIONS}
    objects["ports"] = [port for port in objects["ports"] if port["device_owner"] != "network:floatingip"]
    paths = {f"{collection}/{thing['id']}" for collection in COLLECTIONS for thing in objects[collection]}
    touched = set().union(*(stream.touched for stream in streams))
    for stream in streams:
        assert not stream.deleted & paths, stream.deleted & paths
        # Subnets and rules also go with their network or group.
        lost = {path for path in stream.created - touched - paths if not path.startswith(("subnets", "security-group-rules"))}
        assert not lost, lost
    requests = [thing["description"] for things in objects.values() for thing in things if len(thing["description"]) == 36]
    assert len(requests) == len(set(requests)), "a request was carried out twice"
    addresses = [(port["network_id"], fixed["ip_address"]) for port in objects["ports"] for fixed in port["fixed_ips"]]
    addresses += [(ip["floating_network_id"], ip["floating_ip_address"]) for ip in objects["floatingips"]]
    assert len(addresses) == len(set(addresses)) > 20, collections.Counter(addresses).most_common(3)
    for port in objects["ports"]:
        named = [f"subnets/{fixed['subnet_id']}" for fixed in port["fixed_ips"]] + [f"security-groups/{group}" for group in port["security_groups"]]
        assert paths.issuperset(named), port
    check_rows(objects)
    print({collection: len(things) for collection, things in objects.items()})


def main(seed, *addresses):
    api = Client("admin", addresses[0])
    outside = api.subnet("198.18.0.0/16", api.create("networks", **{"router:external": True}))["network_id"]
    streams = [Stream(f"{seed}/{number}", addresses, outside) for number in range(16)]
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(Stream.run, streams))
    check(api, streams)


if __name__ == "__main__":
    main(*sys.argv[1:])
