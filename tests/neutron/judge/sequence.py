"""The course of one seed on Neutron: an opening, random requests, packets, and deletions."""
import dataclasses
import os
import random
import re
from pathlib import Path

from . import requests
from .api import COLLECTIONS, FLOATING, GATEWAY, INTERFACE, MEMBERS, PROJECTS, Cloud, Exchange, ask_neutron, singular
from .packets import Probing, plan_probes
from .sandbox import wait_for


class Sequence:
    """Sends requests to Neutron and records them. The choice of each depends only on the seed and on Neutron's answers."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.cloud = Cloud()
        self.steps = []
        self.names = 0

    def send(self, caller, method, path, body=None, **options):
        exchange = ask_neutron(Exchange(caller, method, path, body, **options))
        self.cloud.note(exchange)
        self.steps.append(dataclasses.asdict(exchange))
        return exchange

    def create(self, caller, collection, attributes, briefly=False):
        """Returns the new object, or None. With `briefly`, it is deleted at once, so that the servers may disagree on it."""
        created = self.send(caller, "POST", collection, {singular(collection): attributes})
        if not created.succeeded:
            return None
        one = created.answer[singular(collection)]
        if briefly:
            self.send("admin", "DELETE", f"{collection}/{one['id']}", undoes=True)
        return None if briefly else one

    def update(self, caller, collection, one, attributes):
        return self.send(caller, "PUT", f"{collection}/{one['id']}", {singular(collection): attributes})

    def name(self):
        self.names += 1
        return f"n{self.names}"

    def chance(self, probability):
        return self.random.random() < probability

    def one_of(self, *values):
        return self.random.choice(values)

    def pick(self, candidates):
        if not candidates:
            raise requests.NothingSuitable
        return self.random.choice(candidates)

    def owner(self, one):
        return next((name for name, project in PROJECTS.items() if project == one.get("project_id")), "admin")

    def actor(self, one):
        """Mostly the owner of an object, and sometimes an admin or another member."""
        owner = self.owner(one)
        return self.random.choices([owner, "admin", self.pick([name for name in MEMBERS if name != owner])], [82, 11, 7])[0]

    def list_all(self):
        for collection in reversed(COLLECTIONS):
            self.send("admin", "GET", collection)

    def run_some(self, actions, count):
        end = len(self.steps) + count
        while len(self.steps) < end:
            try:
                self.random.choices(list(actions), list(actions.values()))[0](self)
            except requests.NothingSuitable:
                continue

    def probe(self, sandbox):
        # Neutron passes the changes of a subnet on to a port with its own options only when that port changes.
        for port in self.cloud.guests():
            if port["extra_dhcp_opts"]:
                self.update("admin", "ports", port, {"name": self.name()})
        plan = plan_probes(self.cloud, self.random)
        self.steps.append({"plan": plan, "packets": Probing(sandbox, plan).measure()})
        up = set(sandbox.run("ovn-nbctl", "--bare", "--columns=name", "find", "Logical_Switch_Port", "up=true", "enabled=true").split())
        # Neutron updates each port that comes up, which must not coincide with the next requests.
        log = Path(os.environ["NEUTRON_LOG"])
        wait_for(lambda: up & set(plan["hosts"]) <= set(re.findall(r"status up for port: (\S+)", log.read_text())),
                 "Neutron to notice the bound ports")

    def delete_all(self):
        for forwarding in self.cloud.all("port_forwarding"):
            self.send("admin", "DELETE", f"floatingips/{forwarding['floatingip_id']}/port_forwardings/{forwarding['id']}")
        for collection in COLLECTIONS:
            for one in self.cloud.all(singular(collection)):
                if collection == "routers":
                    if one["routes"]:
                        self.update("admin", collection, one, {"routes": []})
                    for port in self.cloud.all("port", device_id=one["id"], device_owner=INTERFACE):
                        self.send("admin", "PUT", f"routers/{one['id']}/remove_router_interface", {"port_id": port["id"]})
                if collection != "subnets" and one.get("device_owner") not in (INTERFACE, GATEWAY, FLOATING):
                    self.send("admin", "DELETE", f"{collection}/{one['id']}")
        for collection in ("networks", "routers", "subnetpools"):
            if left := self.send("admin", "GET", collection).answer[collection]:
                raise RuntimeError(f"Neutron still has {collection}: {left}")


def record(seed, count, sandbox):
    """Returns the steps of a seed with about `count` random requests. Neutron is empty before and after it."""
    sequence = Sequence(seed)
    requests.open_cloud(sequence)
    for _ in range(2):
        sequence.run_some(requests.ACTIONS, count // 2)
        sequence.list_all()
    sequence.probe(sandbox)
    sequence.run_some(requests.DELETIONS, count // 8)
    sequence.list_all()
    sequence.delete_all()
    sandbox.unplug_all()
    return sequence.steps
