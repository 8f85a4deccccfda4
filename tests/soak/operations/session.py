"""Runs the operations of one seed on a site, and has each of them judged."""
import json
import random
import re
import time
from collections import Counter
from contextlib import closing

from . import requirements
from .catalog import OPERATIONS, REFUSED
from .deployment import HOSTS, Deployment
from .faults import FAULTS, active_of
from .requirements import STEADY
from .site import Site
from .traffic import LATEST_ANSWER, Traffic

SETTLE = 20.0
DOCTOR_SETTLES = 20.0  # clients wait up to eight seconds between attempts to connect


class Tally:
    def __init__(self):
        self.start = time.monotonic()
        self.kinds = Counter()
        self.counts = Counter()
        self.longest = {}  # the interruption that no loss named, by kind
        self.violations = []

    def __str__(self):
        return "\n".join([
            f"{'operation':24} count  longest interruption",
            *(f"{kind:24} {count:5}  {self.longest[kind]:.1f} s" for kind, count in sorted(self.kinds.items())),
            f"{self.kinds.total()} operations: {self.counts['faults']} started with a fault, {self.counts['killed']} were killed, "
            f"{self.counts['waited']} were deferred or refused",
            f"{len(self.violations)} violations; {time.monotonic() - self.start:.0f} s"])


class Run:
    """The commands of one operation."""

    def __init__(self, site, deployment, chance, fault=None, kill_after=0):
        self.site, self.deployment, self.chance, self.fault, self.kill_after = site, deployment, chance, fault, kill_after
        self.named = set()  # the subjects of the losses that kiln named, and did not defer
        self.may_wait = False  # kiln is right to defer or refuse it, although there is no fault
        self.is_complete = True
        self.was_killed = False
        self.surprises = []

    def expect(self, holds, otherwise):
        self.surprises += [] if holds else [otherwise]

    def command(self, *arguments):
        """If kiln is killed, the hosts stay as they are for longer than a failover, and the command is repeated."""
        kill_after, self.kill_after = self.kill_after, 0
        code, output = self.site.kiln(*arguments, kill_after=kill_after)
        if code < 0:
            self.was_killed = True
            time.sleep(requirements.FAILOVER + 1)
            code, output = self.site.kiln(*arguments)
        self.is_complete = self.is_complete and code == 0
        self.expect(code == 0 or self.fault or self.may_wait, f"kiln {arguments[0]} exits with {code}")
        return code, output

    def apply(self, *options):
        """Accepts that the guests of a node stop, but no other loss."""
        self.site.write(self.deployment)
        plan = json.loads(self.site.kiln("plan", "--json")[1] or "{}")
        losses = [loss for loss in plan.get("losses", []) if loss["status"] == "reported" or loss["subject"].startswith("node/")]
        self.named |= {loss["subject"] for loss in losses if loss["status"] != "deferred"}
        self.command("apply", "--auto-approve", "--allow-loss", "node/*", *options)

    def apply_in_vain(self, *options):
        """An apply that may fail. The hosts then stay as they are for longer than a failover."""
        is_complete, may_wait, self.may_wait = self.is_complete, self.may_wait, True
        self.apply(*options)
        time.sleep(requirements.FAILOVER + 1)
        self.is_complete, self.may_wait = is_complete, may_wait

    def reboot(self, nodes):
        self.kill_after = 0  # a node whose reboot is killed stays stopped until the next apply
        code, output = self.command("reboot", "--auto-approve", "--allow-loss", "node/*", "--node", ",".join(nodes))
        if code != REFUSED:
            self.named |= set(re.findall(r"^ +! (\S+) loses ", output, re.MULTILINE))


class Session:
    def __init__(self, site, seed, tally, directory, verbose):
        self.site, self.seed, self.tally, self.directory, self.verbose = site, seed, tally, directory, verbose
        chance = random.Random(f"deployment {seed}")
        self.deployment = Deployment(gateways=chance.choice([["n1", "n2"], ["n2", "n1"], ["n1", "n4"]]),
                                     batch=chance.choice([0, 0, 2]), refuses_losses=chance.random() < 0.3,
                                     relays=("n2", "n3") if seed % 4 == 3 else ())
        self.traffic = Traffic(site.namespace_of)

    def close(self):
        self.traffic.close()

    def deploy(self):
        self.site.write(self.deployment)
        code, output = self.site.kiln("apply", "--auto-approve")
        self.traffic.send_on(self.deployment.connections())
        if code != 0 or self.settle(self.in_service()):
            raise AssertionError(f"the first apply gives no sound deployment: {self.dead(self.in_service())}\n{output}")

    def in_service(self):
        """The connections that must pass, between guests on nodes that are not in maintenance."""
        present = set(self.deployment.names(state="present"))
        return {connection for connection, passes in self.deployment.connections().items() if passes and connection.nodes() <= present}

    def dead(self, connections, seconds=STEADY, quantifier=any):
        end = time.monotonic() - 0.3
        lost = {connection: [not datagram.answered for datagram in self.traffic.between(connection, end - seconds, end)]
                for connection in connections}
        return {connection for connection, each in lost.items() if not each or quantifier(each)}

    def settle(self, connections, seconds=SETTLE):
        """Waits until these connections work, and returns those that do not."""
        start = time.monotonic()
        while time.monotonic() < start + STEADY + 0.3 or (self.dead(connections) and time.monotonic() < start + seconds):
            time.sleep(0.2)
        return self.dead(connections)

    def examine(self, is_sound):
        """Runs doctor. It may take a while to pass a deployment that was just changed, but must fail at once."""
        end = time.monotonic() + DOCTOR_SETTLES
        while True:
            start = time.monotonic()
            code = self.site.kiln("doctor")[0]
            dead = self.dead(self.in_service(), time.monotonic() - start, all)
            found = requirements.misjudgements(code, sorted(dead, key=str), is_sound)
            if not found or code == 0 or time.monotonic() > end:
                return found

    def judge(self, name, kind, operation, run):
        """Returns None if the operation does not fit, and otherwise whether it met the requirements."""
        before = self.deployment.connections()
        worked = {connection for connection, passes in before.items() if passes} - self.dead(before)
        start = time.monotonic()
        text = operation(run)
        if text is None:
            return None
        ended, after = time.monotonic(), self.deployment.connections()
        self.traffic.send_on(after)
        kept = {connection for connection in worked if after.get(connection)}
        is_sound = run.is_complete and not (run.fault and not run.fault.is_repaired_by_apply)
        expected = {connection for connection in kept if not connection.subjects() & run.named}
        dead = self.settle(expected | (self.in_service() if is_sound else set()))
        found = {"wrong-verdict": self.examine(is_sound)}
        end = time.monotonic()
        time.sleep(LATEST_ANSWER if self.dead(expected) else 0.3)
        gaps = requirements.unnamed_gaps({each: self.traffic.between(each, start, end) for each in kept}, run.named)
        closed = [each for each, passes in after.items() if not passes and (run.is_complete or not before.get(each))]
        found |= {
            "unnamed-interruption": requirements.interruptions(gaps),
            "closed-connection-passes": requirements.openings({each: self.traffic.between(each, ended) for each in closed},
                                                              run.fault.unreached if run.fault else set()),
            "operation-failed": run.surprises + [f"{each} does not work" for each in dead - expected]}
        longest = max(gaps.values(), default=0.0)
        self.tally.longest[kind] = max(self.tally.longest.get(kind, 0.0), longest)
        text += f", while {run.fault.text}" if run.fault else ""
        text += ", killed" * run.was_killed + ", incomplete" * (not run.is_complete)
        if self.verbose:
            print(f"{name}: {text}: interrupted for {longest:.1f} s; named {sorted(run.named)} ({end - start:.0f} s)", flush=True)
        return self.report(name, text, {requirement: details for requirement, details in found.items() if details})

    def report(self, name, text, found):
        transcript, self.site.transcript = "\n".join(self.site.transcript), []
        self.directory.mkdir(parents=True, exist_ok=True)
        (self.directory / f"{name}.txt").write_text(f"{text}\n\n{transcript}")
        if found:
            lines = [f"  {requirement}: {each}" for requirement, details in found.items() for each in sorted(details)[:6]]
            self.tally.violations.append("\n".join([f"VIOLATION {name}: {text}", *lines, f"  see {self.directory / name}.txt"]))
            print(self.tally.violations[-1], flush=True)
        return not found

    def step(self, name, kind, fault_name, kill_after, chance):
        """One operation. A fault is healed afterwards, and an apply then completes the work. Returns as judge() does."""
        active = (active_of(self.deployment),)
        self.deployment.talkers = chance.choice([HOSTS, active, active, active, (chance.choice(HOSTS),)])
        self.traffic.send_on(self.deployment.connections())
        self.settle(self.in_service())
        fault = FAULTS[fault_name](self.site, self.deployment, chance) if fault_name else None
        if fault:
            self.settle(self.in_service(), requirements.FAILOVER + 2)
        run = Run(self.site, self.deployment, chance, fault, kill_after)
        passed = self.judge(name, kind, OPERATIONS[kind][0], run)
        if passed is not None:
            self.tally.kinds[kind] += 1
            self.tally.counts.update(faults=int(bool(fault)), killed=int(run.was_killed), waited=int(not run.is_complete))
        if fault:
            fault.heal()
        if passed is not False and (fault or not run.is_complete):
            passed = self.judge(f"{name}-finish", kind, self.finish, Run(self.site, self.deployment, chance)) and passed
        return passed

    def finish(self, run):
        """Gateways that kiln has kept in service stay there."""
        if all(self.deployment.nodes[name].state != "present" for name in self.deployment.gateways) or run.chance.random() < 0.3:
            for name in self.deployment.gateways:
                self.deployment.nodes[name].state = "present"
        run.may_wait = any(self.deployment.nodes[name].state != "present" for name in self.deployment.gateways)
        self.settle(self.in_service(), requirements.FAILOVER + 2)
        run.apply()
        if not run.is_complete and run.may_wait:
            for name in self.deployment.gateways:
                self.deployment.nodes[name].state = "present"
            run.is_complete, run.may_wait = True, False
            run.apply()
        return "apply again, without a fault"

    def run(self, count, script):
        """Stops at the first violation, because the deployment may be broken after it."""
        done = attempt = 0
        while done < (len(script) or count):
            attempt += 1
            chance = random.Random(f"operation {self.seed} {attempt}")
            kind = chance.choices(list(OPERATIONS), [weight for _, weight in OPERATIONS.values()])[0]
            fault = chance.choice(list(FAULTS)) if chance.random() < 0.3 else ""
            kill_after = chance.randint(1, 8) if chance.random() < 0.25 else 0
            if script:
                kind, fault, kill_after = script[done]
            passed = self.step(f"seed{self.seed}-operation{done + 1}", kind, fault, kill_after, chance)
            if passed is None and script:
                raise AssertionError(f"{kind} does not fit the deployment")
            if passed is False:
                return
            done += passed is not None


def read_step(word):
    """OPERATION[+FAULT][@N], where kiln is killed after N actions."""
    match = re.fullmatch(r"([a-z-]+)(?:\+([a-z-]+))?(?:@(\d+))?", word)
    if not match or match[1] not in OPERATIONS or (match[2] and match[2] not in FAULTS):
        raise ValueError(word)
    return match[1], match[2] or "", int(match[3] or 0)


def operate(seeds, count, directory, script=(), verbose=False):
    """Runs each seed on new hosts, and returns the Tally. The output of each operation is saved in `directory`."""
    tally = Tally()
    for seed in seeds:
        with closing(Site()) as site:
            site.start()
            with closing(Session(site, seed, tally, directory, verbose)) as session:
                session.deploy()
                session.run(count, script)
    return tally
