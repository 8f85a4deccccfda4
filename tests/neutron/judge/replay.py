"""Sends the recorded steps of a seed to kiln, and judges each answer."""
import dataclasses
from collections import Counter
from dataclasses import dataclass, field

from .api import PROJECTS, Cloud, Exchange
from .comparison import answer_differences, packet_differences
from .differences import listed_id
from .names import Names
from .packets import Probing


@dataclass
class Tally:
    counts: Counter = field(default_factory=Counter)
    listed: Counter = field(default_factory=Counter)  # by id
    unlisted: list = field(default_factory=list)

    def __str__(self):
        listed = ", ".join(f"{name} {count}" for name, count in sorted(self.listed.items()))
        counts = ", ".join(f"{count} {name}" for name, count in self.counts.items())
        return f"listed differences: {listed}\n{counts}, {len(self.unlisted)} unlisted differences"


class Replay:
    def __init__(self, provider, seed, tally):
        self.provider, self.seed, self.tally = provider, seed, tally
        self.cloud = Cloud()
        self.accepted = []  # the steps that have led to the present state
        self.names = None

    def restore(self):
        """Returns kiln to the state after the steps that both servers have accepted."""
        self.provider.start_empty()
        self.names = Names((PROJECTS[name], project) for name, project in self.provider.projects.items())
        for step in self.accepted:
            if isinstance(step, Exchange):
                if not (again := self.ask(step)).succeeded:
                    raise RuntimeError(f"kiln refuses a request that it has accepted before: {again}")
            else:
                Probing(self.provider.sandbox, self.names.to_kiln(step["plan"])).plug()

    def ask(self, theirs):
        path, body = self.names.to_kiln([theirs.path, theirs.body])
        ours = self.provider.ask(dataclasses.replace(theirs, path=path, body=body))
        if theirs.succeeded and ours.succeeded:
            self.names.learn(theirs.answer, ours.answer)
            if theirs.route in ("POST routers", "PUT routers"):  # statuses depend on the chassis of a gateway
                self.provider.sandbox.settle()
        return dataclasses.replace(theirs, status=ours.status, answer=self.names.to_neutron(ours.answer))

    def judge(self, position, cases):
        for case in cases:
            if name := listed_id(case):
                self.tally.listed[name] += 1
            else:
                self.tally.unlisted.append((f"seed {self.seed}, step {position}", case))

    def compare_packets(self, position, step):
        plan = step["plan"]
        ours = self.names.to_neutron(Probing(self.provider.sandbox, self.names.to_kiln(plan)).measure())
        self.judge(position, packet_differences(plan, step["packets"], ours, self.cloud))
        self.accepted.append(step)
        self.cloud.has_guests = True
        self.tally.counts.update({"connections": len(plan["connections"]),
                                  "of them answered": sum(any(hop[0] == "reply" for hop in path) for path in ours["connections"]),
                                  "guests with settings": sum(map(bool, ours["settings"].values()))})

    def run(self, steps):
        self.restore()
        self.tally.counts["seeds"] += 1
        was_refused = False
        for position, step in enumerate(steps):
            if "plan" in step:
                self.compare_packets(position, step)
                continue
            theirs = Exchange(**step)
            if not (theirs.undoes and was_refused):
                ours = self.ask(theirs)
                self.judge(position, answer_differences(theirs, ours, self.cloud))
                self.tally.counts.update({"requests": 1, "of them refused": not theirs.succeeded})
                if theirs.succeeded and ours.status in (403, 404) and theirs.method != "GET":
                    theirs = dataclasses.replace(theirs, caller="admin")
                    ours = self.ask(theirs)
                was_refused = theirs.succeeded and not ours.succeeded and theirs.method != "GET"
                if was_refused and not any(following.get("undoes") for following in steps[position + 1:position + 2]):
                    self.tally.counts["seeds that ended early because only Neutron accepted a change"] += 1
                    return
                if theirs.succeeded and ours.succeeded:
                    self.accepted.append(theirs)
                elif ours.succeeded and theirs.method != "GET":
                    self.restore()
            self.cloud.note(theirs)
