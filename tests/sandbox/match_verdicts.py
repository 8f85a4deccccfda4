#!/usr/bin/env python3
"""match_verdicts.py KILN RELEASE SEED: compares kiln's verdict on generated matches with that of ovn-controller.

Run it with the variables of `kiln sandbox env`, in a sandbox of that OVN release. The matches are a sweep over every
field that kiln knows, and random expressions of which some are damaged. Prints each disagreement, and exits with 1 if
there is one.
"""
import json
import os
import pathlib
import random
import re
import subprocess
import sys

FIELDS = [
    (name, kind, int(width))
    for name, kind, width in re.findall(r'\{"([\w.]+)", (\w+), (\d+)', (pathlib.Path(__file__).parents[2] / "src/match/fields.cc").read_text())
]
COMMON = [field for field in FIELDS if re.match(r"(in|out)port|eth|ip|tcp|udp|icmp.\.(type|code)|arp|ct\.", field[0])]
ODD_VALUES = [
    "0", "1", "70000", "080", "0x", "0xfg", "18446744073709551616", "10.0.0.1", "10.0.0.300", "10.0.1", "010.0.0.1", "10.0.0.5/24",
    "10.0.0.0/33", "0.0.0.0/0", "10.0.0.0/255.0.255.0", "10.0.0.0/0xff", "10.0.0.1:80", "fd00::1", "::/0", "::ffff:10.0.0.1",
    "fd00::/129", "fd00:::1", "0a:00:00:00:00:01", "a:0:0:0:0:1", "01:00:00:00:00:00/01:00:00:00:00:00", "0/0x10", "16/0x10",
    "0x10/16", "16/16", "1/", "80-90", "1..9", '"s-p"', '"a\\tb"', '"a\\qb"', '"\\u00e9"', '"\\ud800"', "'p'", "p", "@g", "@g-1",
    "@missing", "$v4", "$v6", "$macs", "$empty", "$g_ip4", "$g_ip6", "$missing", "$1", "{}", "{1,,2}", "{1 2,}", '{1, "s-p"}',
]  # fmt: skip
ODD_TOKENS = ["=", "&", "|", "!", "&&", "||", "==", "<", "and", ",", ";", "(", ")", "{", "}", "[", "]", "\u00a0", "/* c */", "/*",
              "ipv4", "tcp.dport", "quic.id", "TCP", "1", "2", '"']  # fmt: skip
SETUP = """
[cluster]
name = "verdicts"
[switches.s.ports.p]
addresses = ["02:00:00:00:00:01 10.0.0.1 fd00::1"]
[port-groups.g]
ports = ["s/p"]
[address-sets]
v4.addresses = ["10.0.0.0/24", "10.0.1.1"]
v6.addresses = ["fd00::/64"]
macs.addresses = ["02:00:00:00:00:02"]
empty.addresses = []
"""


def sweep():
    """Tests the width of each field, and which operators it allows."""
    for name, _, width in FIELDS:
        values = [hex(2**width - 1), hex(2**width)] if width else ['"s-p"', "1"]
        yield from (f"{name} == {value}" for value in values)
        yield from (f"!({name} == {values[0]})", f"{name} >= 1", name)


def value(rng, width):
    if rng.random() < 0.15:
        return rng.choice(ODD_VALUES)
    usual = {0: ['"s-p"', "@g"], 32: ["10.1.2.3", "10.0.0.0/8", "$v4", "$g_ip4"], 48: ["02:00:00:00:00:09", "$macs"],
             128: ["fd00::2", "fe80::/10", "$v6", "$g_ip6"]}  # fmt: skip
    return rng.choice(usual.get(width) or [str(rng.getrandbits(width)), hex(rng.getrandbits(width))])


def condition(rng):
    """A list of tokens."""
    name, kind, width = rng.choice(COMMON)
    if rng.random() < 0.1:
        name += rng.choice([f"[{rng.randrange(width + 1)}]", f"[0..{rng.randrange(width + 1)}]", "[3..1]"])
    shape = rng.random()
    if shape < (0.85 if "predicate" in kind or width == 1 else 0.03):
        return [name]
    operator = rng.choice(["=="] * 10 + ["!=", "!=", "<", ">="])
    if shape < 0.2:
        return [name, operator, "{", value(rng, width), ",", value(rng, width), "}"]
    if shape < 0.3:
        return [value(rng, width), operator, name]
    if shape < 0.36:
        return [value(rng, width), rng.choice(["<", "<=", ">"]), name, rng.choice(["<", "<=", "=="]), value(rng, width)]
    return [name, operator, value(rng, width)]


def expression(rng, depth=0):
    tokens, joiner = [], rng.choice(["&&", "||"])
    for _ in range(rng.choice([1, 1, 2, 2, 3])):
        tokens += [joiner] if tokens else []
        tokens += ["!"] if rng.random() < 0.1 else []
        if rng.random() < 0.03:
            tokens += ["is_chassis_resident", "(", rng.choice(['"s-p"', '"s-p"', "p"]), ")"]
        else:
            tokens += ["(", *expression(rng, depth + 1), ")"] if depth < 2 and rng.random() < 0.2 else condition(rng)
    return tokens


def random_match(rng):
    tokens = expression(rng)
    if rng.random() < 0.25:
        at = rng.randrange(len(tokens))
        tokens[at : at + rng.randrange(2)] = rng.choice([[], [rng.choice(ODD_TOKENS)], [rng.choice(ODD_TOKENS)]])
    return rng.choice([" ", " ", ""]).join(tokens)


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout


def version(text):
    return [int(part) for part in text.split(".")]


def predicts_rejection(finding, release):
    """Whether this finding says that a release with no other rows cannot parse the match."""
    message = finding["message"]
    if needs := re.search(r"needs (OVN|an OVN older than) ([\d.]+)", finding["help"]):
        return (version(release) < version(needs[2])) == (needs[1] == "OVN")
    if finding["slug"] == "unknown-in-match":
        return "uses port `" not in message
    return finding["slug"] in ("bad-match", "unverified-match")


def rejected_by_kiln(kiln, matches, release):
    acl = '[port-groups.g.acls.a{}]\ndirection = "to-lport"\npriority = 1\naction = "drop"\nmatch = {}\n'
    pathlib.Path("matches.toml").write_text(SETUP + "".join(acl.format(n, json.dumps(text)) for n, text in enumerate(matches)))
    result = subprocess.run([kiln, "validate", "--diagnostics", "json", "matches.toml"], capture_output=True, text=True, check=False)
    rejected = {}
    for finding in json.loads(result.stdout)["diagnostics"]:
        if predicts_rejection(finding, release):
            rejected[int(re.search(r"ACL `g/a(\d+)`", finding["message"])[1])] = finding["message"]
    return rejected


def rejected_by_ovn(kiln, matches):
    pathlib.Path("kiln.toml").write_text(SETUP)
    run(kiln, "apply", "--sandbox", "--auto-approve")
    # ovn-controller parses only the flows of switches that have a local port.
    run("ovs-vsctl", "add-port", "br-int", "p", "--", "set", "Interface", "p", "type=dummy", "external_ids:iface-id=s-p")
    run("ovn-nbctl", "wait-until", "Logical_Switch_Port", "s-p", "up=true")
    directory = pathlib.Path(os.environ["OVN_RUNDIR"])
    run("ovn-appctl", "-t", str(next(directory.rglob("ovn-controller*.ctl"))), "vlog/disable-rate-limit")
    words = []
    for n, text in enumerate(matches):
        words += ["--", f"--id=@a{n}", "create", "ACL", "direction=to-lport", "priority=1", "action=drop", "match=" + json.dumps(text)]
    run("ovn-nbctl", "--wait=hv", *words, "--", "add", "Port_Group", "g", "acls", *(f"@a{n}" for n in range(len(matches))))
    log = next(directory.rglob("ovn-controller.log")).read_text(errors="replace")
    return {int(n): reason for n, reason in re.findall(r'error parsing match ".*?/\* (\d+) \*/.*": (.*)', log)}


def main(kiln, release, seed):
    rng = random.Random(int(seed))
    release = re.search(rf"{re.escape(release)}\.\d+", run("ovn-nbctl", "--version"))[0]
    # `0 &&` keeps OVN from expanding a valid match into flows, of which there could be millions.
    matches = [f"/* {n} */ 0 && ({text})" for n, text in enumerate([*sweep(), *(random_match(rng) for _ in range(1500))])]
    ours, theirs = rejected_by_kiln(kiln, matches, release), rejected_by_ovn(kiln, matches)
    differing = sorted(ours.keys() ^ theirs.keys())
    for n in differing:
        print(f"{matches[n]}\n  kiln: {ours.get(n, 'valid')}\n  OVN:  {theirs.get(n, 'valid')}")
    valid = len(matches) - len(theirs)
    print(f"OVN {release}, seed {seed}: {valid} valid, {len(theirs)} invalid, {len(differing)} disagreements")
    return 1 if differing or min(valid, len(theirs)) < 500 else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
