"""Derives edits of [provider], and of the switches that it shares."""
import ipaddress

from .edits import Edit, Editor, edit
from .tree import as_list, at

API_KINDS = {"resize": 5, "move-gateway": 3, "gateway-nodes": 5, "unshare": 1, "rename": 3, "delete": 2, "mistype": 4, "change": 2, "add": 3}
# The other edits may be anywhere in the configuration.
SHARE_OF_API_EDITS = 0.7


class ApiEditor(Editor):
    """Its inherited kinds of edit choose only places in the shared and external switches."""

    def switches(self):
        provider = self.tables["provider"]
        names = provider.get("shared-networks", []) + provider.get("external-networks", [])
        return [name for name in names if name in self.tables["switches"]]

    def pick(self, wanted):
        names = self.switches()
        return super().pick(lambda place, value: place[0] == "switches" and len(place) > 1 and place[1] in names
                            and "ports" not in place and wanted(place, value))

    def subnet(self):
        """Returns the place of a switch, and its first subnet or None."""
        place = ("switches", self.random.choice(self.switches()))
        subnets = as_list(at(self.tables, (*place, "subnet")) or [])
        return place, ipaddress.ip_network(subnets[0], strict=False) if subnets else None

    def resize(self):
        place, subnet = self.subnet()
        if not subnet:
            return None
        other = self.random.choice([subnet.supernet(), next(subnet.subnets())])
        return self.put((*place, "subnet"), [str(other), *as_list(at(self.tables, (*place, "subnet")))[1:]])

    def move_gateway(self):
        place, subnet = self.subnet()
        return subnet and self.put((*place, "gateway"), str(subnet[self.random.choice([1, 9, 21])]))

    def gateway_nodes(self):
        nodes = self.random.choice([["n1"], ["n2"], ["n1", "n2"], ["n2", "n1"], ["n9"], ["nn1"], ["n9", "n2"], []])
        return self.put(("provider", "gateway-nodes"), nodes)

    def unshare(self):
        return self.put(("provider", self.random.choice(["shared-networks", "external-networks"])), [])


def api_edit(schema, configuration, random, number):
    """Like edit(), for a configuration with a provider."""
    while random.random() < SHARE_OF_API_EDITS:
        kind, editor = random.choices(list(API_KINDS), API_KINDS.values())[0], ApiEditor(schema, configuration, random)
        text = editor.switches() and getattr(editor, kind.replace("-", "_"))()
        if text and editor.tables != configuration:
            return Edit(kind, f"{kind} {text}", editor.tables)
    return edit(schema, configuration, random, number)
