"""Networks of many tenants, each with its checks and two small changes. The addresses are made up."""

from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class Shape:
    network: str
    checks: str
    rule: tuple[str, str]  # a text in `network`, and its replacement that changes one rule
    port: tuple[str, str]  # the same to add one port


def check(source: str, target: str, tcp: int | str, more: str = "") -> str:
    return f'[[checks]]\nfrom = "{source}"\nto = "{target}"\ntcp = "{tcp}"\n{more}\n'


def tier_checks(name: str, app_port: int, trusted: str = "") -> str:
    """The tiers of a tenant reach each other, and nothing else reaches its database."""
    return (check(f"@{name}web", f"@{name}app", app_port) + check(f"@{name}app", f"@{name}db", 5432)
            + check("*", f"@{name}db", "1-65535", f'except = ["@{name}app"{trusted}]\nexpect = "deny"\n'))


def tier_switches(number: int, router: str, sizes: tuple[int, int, int], groups: str = "", is_dual: bool = False) -> str:
    name = f"t{number}"
    return "".join(
        f'[switches.{name}{tier}]\nsubnet = ["10.{number >> 6}.{(number & 63) * 4 + position}.0/24"'
        + f', "fd00:{number:x}:{position}::/64"' * is_dual + "]\n"
        f'router = "{router}"\ndns-domain = "{name}.internal"\n'
        f'ports."{tier}[1-{size}]" = {{ security-groups = ["{name}{tier}"{groups}] }}\n'
        for position, (tier, size) in enumerate(zip(("web", "app", "db"), sizes, strict=True)))


def tier_groups(name: str, app_port: int) -> str:
    return (f"[security-groups.{name}web]\ningress = [{{ tcp = [80, 443] }}]\n"
            f'[security-groups.{name}app]\ningress = [{{ from = "@{name}web", tcp = {app_port} }}]\n'
            f'[security-groups.{name}db]\ningress = [{{ from = "@{name}app", tcp = 5432 }}]\n')


def with_changes(network: str, checks: str, web_ports: int) -> Shape:
    ports = '" = { security-groups = ["t2web"'
    return Shape('[cluster]\nname = "bench"\n' + network, checks, ('"@t2app", tcp = 5432', '"@t2app", tcp = [5432, 5433]'),
                 (f"web[1-{web_ports}]{ports}", f"web[1-{web_ports + 1}]{ports}"))


def tiers(tenants: int, router: str = "") -> Shape:
    """Separate tenants of thirty ports, each with a TCP port of its own."""
    network = f"[routers.{router}]\n" if router else ""
    checks = ""
    for number in range(1, tenants + 1):
        name = f"t{number}"
        network += "" if router else f"[routers.{name}]\n"
        network += tier_switches(number, router or name, (10, 10, 10)) + tier_groups(name, 8000 + number)
        checks += tier_checks(name, 8000 + number)
    return with_changes(network, checks, 10)


def hub(tenants: int) -> Shape:
    """The same on one router, so that only security groups keep the tenants apart."""
    return tiers(tenants, "hub")


def company(tenants: int) -> Shape:
    """Each tenant has an uplink and a public load balancer, and peers with a router for common services."""
    network = ('[routers.common]\n[switches.common]\nsubnet = "10.255.0.0/24"\nrouter = "common"\n'
               'ports.resolver = { security-groups = ["resolver"] }\nports.jump = {}\nports.monitor = {}\n'
               '[security-groups.resolver]\ningress = [{ from = "10.0.0.0/8", udp = 53, tcp = 53 }]\n'
               "[security-groups.managed]\negress = []\n"
               'ingress = [{ from = "common/jump", tcp = 22 }, { from = "common/monitor", tcp = 9100 }]\n')
    checks = check("common/jump", "@managed", 22) + check("@managed", "common/resolver", 53)
    for number in range(1, tenants + 1):
        name, public = f"t{number}", f"198.18.{number >> 6}.{(number & 63) * 2}"
        vip = f"198.18.{number >> 6}.{(number & 63) * 2 + 1}"
        network += (f'[routers.{name}]\npeers = ["common"]\n[[routers.{name}.uplink]]\nphysnet = "public"\n'
                    f'address = "{public}/16"\ngateway = "198.18.255.1"\nnodes = ["n1", "n2", "n3"]\nsnat = "auto"\n'
                    f'[load-balancers.{name}]\nrouter = "{name}"\nhealth-check = true\n'
                    f'vips = {{ "{vip}:443" = "@{name}web:443" }}\n'
                    + tier_switches(number, name, (3, 3, 2), ', "managed"') + tier_groups(name, 8080)
                    + 'egress = [{ to = "common/*" }]\n')
        checks += (tier_checks(name, 8080, ', "common/*"') + check("192.0.2.9", vip, 443)
                   + check(f"@{name}db", "192.0.2.9", 443, 'expect = "deny"\n'))
    return with_changes(network, checks, 3)


def campus(tenants: int) -> Shape:
    """Dual-stack tenants on one router with an uplink, beside common services. Only security groups keep them apart."""
    network = ('[[routers.campus.uplink]]\nphysnet = "public"\naddress = ["198.18.0.2/16", "2001:db8:ffff::2/64"]\n'
               'gateway = ["198.18.255.1", "2001:db8:ffff::1"]\nnodes = ["n1", "n2", "n3"]\nsnat = "auto"\n'
               '[switches.common]\nsubnet = ["10.255.0.0/24", "fd00:ffff::/64"]\nrouter = "campus"\n'
               'ports.resolver = { security-groups = ["resolver"] }\nports.jump = {}\nports.monitor = {}\n'
               "[security-groups.resolver]\ningress = [{ udp = 53, tcp = 53 }]\n"
               '[security-groups.managed]\n'
               'ingress = [{ from = "common/jump", tcp = 22 }, { from = "common/monitor", tcp = 9100 }]\n')
    checks = check("common/jump", "@managed", 22) + check("@managed", "common/resolver", 53)
    for number in range(1, tenants + 1):
        name = f"t{number}"
        network += tier_switches(number, "campus", (3, 3, 2), ', "managed"', is_dual=True) + tier_groups(name, 8080)
        checks += tier_checks(name, 8080, ', "common/*"')
    return with_changes(network, checks, 3)


SHAPES: dict[str, Callable[[int], Shape]] = {"company": company, "tiers": tiers, "hub": hub, "campus": campus}
