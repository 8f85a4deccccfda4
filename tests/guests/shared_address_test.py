"""keepalived moves a shared address between two guests, on different chassis."""
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed, wait_for

SHARED4, SHARED6, FLOATING = "10.0.1.100", "2001:db8:1::100", "203.0.113.11"
NETWORK = f"""
cluster.name = "pair"

[switches.front]
subnet = ["10.0.1.0/24", "2001:db8:1::/64"]
router = "r"
ports."lb[1-2]" = {{ security-groups = "lb", shared-addresses = ["{SHARED4}", "{SHARED6}"] }}
ports.neighbour = {{}}

[switches.back]
subnet = ["10.0.2.0/24", "2001:db8:2::/64"]
router = "r"
ports.app = {{ security-groups = "app" }}

[security-groups]
lb = {{ ingress = [{{ tcp = 443 }}], egress = [{{ to = "@app" }}], allow-dns = "none" }}
app = {{ ingress = [{{ from = "@lb", tcp = 8080 }}] }}

[routers.r]
floating-ips = {{ "{FLOATING}" = "{SHARED4}" }}
uplink = [{{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1", "n2"], snat = "auto" }}]
"""
INSTANCE = """
vrrp_instance v{number} {{
  version 3
  interface eth0
  virtual_router_id {number}
  priority {priority}
  advert_int 0.5
  virtual_ipaddress {{
    {address}
  }}
}}
"""


def start_keepalived(guest, priority):
    instances = [INSTANCE.format(number=number, priority=priority, address=address)
                 for number, address in ((4, f"{SHARED4}/24"), (6, f"{SHARED6}/64"))]
    guest.path("/etc/vrrp.conf").write_text("".join(instances))
    guest.path("/etc/resolv.conf").write_text("")  # keepalived looks up the host's name, and the group allows no DNS
    return guest.start("keepalived", "--dont-fork", "--log-console", "--vrrp", "--use-file", "/etc/vrrp.conf")


def holds(guest):
    return {SHARED4, SHARED6} & set(guest.addresses())


class SharedAddress(unittest.TestCase):
    def test_the_address_follows_the_master(self):
        bed = self.enterContext(Testbed(NETWORK))
        bed.apply()
        first, second, neighbour, app = bed.boot("front/lb1", "front/lb2", "front/neighbour", "back/app")
        connections = [Connection(source, address, "tcp", 443) for source in (neighbour, app) for address in (SHARED4, SHARED6)]
        connections.append(Connection(bed.outside.host(*OUTER_ADDRESSES), FLOATING, "tcp", 443))

        def assert_served_by(master, backup):
            wait_for(lambda: len(holds(master)) == 2 and not holds(backup), f"only {master} to have the addresses")
            wait_for(lambda: all(outcome and outcome.reached is master for outcome in bed.attempt(connections, timeout=1.5)),
                     lambda: f"{master} to serve {bed.attempt(connections)}", 15)
            as_shared = [Connection(master, app.ip4, "tcp", 8080, source_address=SHARED4)]
            self.assertEqual(bed.failures(as_shared), [])

        start_keepalived(second, 100)
        assert_served_by(second, first)
        # The backup gives way only if the advertisements pass both security groups.
        start_keepalived(first, 200)
        assert_served_by(first, second)
        first.ip("link set eth0 down")
        assert_served_by(second, first)
