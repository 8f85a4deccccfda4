"""The ids and MAC addresses that each server chooses, in pairs."""
import json
import re

from .frames import link_local

# An id, a MAC address, or the end of an IPv6 address or host name that is made from one.
NAME = re.compile(r"[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}|fa:16:3e(?::[0-9a-f]{2}){3}"
                  r"|f816[:-]3eff[:-]fe[0-9a-f]{2}[:-][0-9a-f]{1,4}")
# They identify an object that a server has created by itself.
TRAITS = ("project_id", "name", "device_owner", "device_id", "security_group_id", "direction", "ethertype")


def translate(value, names):
    return json.loads(NAME.sub(lambda name: names.get(name[0], name[0]), json.dumps(value)))


class Names:
    def __init__(self, pairs):
        self.in_kiln, self.in_neutron = {}, {}
        for theirs, ours in pairs:
            self.pair(theirs, ours)

    def pair(self, theirs, ours):
        """A name keeps its first partner, so a server that changes one differs from the other."""
        if theirs not in self.in_kiln and ours not in self.in_neutron:
            self.in_kiln[theirs], self.in_neutron[ours] = ours, theirs

    def to_kiln(self, value):
        return translate(value, self.in_kiln)

    def to_neutron(self, value):
        return translate(value, self.in_neutron)

    def learn(self, theirs, ours):
        """Pairs the new names in two answers to one request."""
        if isinstance(theirs, list) and isinstance(ours, list):
            self.learn_from_lists(*([one for one in side if isinstance(one, dict) and "id" in one] for side in (theirs, ours)))
        if not isinstance(theirs, dict) or not isinstance(ours, dict):
            return
        for key in ("id", "port_id", "mac_address"):
            if theirs.get(key) and ours.get(key):
                self.pair(theirs[key], ours[key])
        if theirs.get("mac_address") and self.in_kiln.get(theirs["mac_address"]) == ours.get("mac_address"):
            ends = [link_local(side["mac_address"]).removeprefix("fe80::") for side in (theirs, ours)]
            self.pair(*ends)
            self.pair(*(end.replace(":", "-") for end in ends))
        for key in theirs.keys() & ours.keys():
            self.learn(theirs[key], ours[key])

    def learn_from_lists(self, theirs, ours):
        for one in theirs:
            for other in ours:
                is_new = one["id"] not in self.in_kiln and other["id"] not in self.in_neutron
                if self.in_kiln.get(one["id"]) == other["id"] or (is_new and self.look_alike(one, other)):
                    self.learn(one, other)

    def look_alike(self, theirs, ours):
        return all(not theirs.get(key) or theirs[key] == self.to_neutron(ours.get(key)) for key in TRAITS)
