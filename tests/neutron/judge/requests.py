"""The requests that a seed chooses from. Each function takes the Sequence, and sends one request or a few.

Values come from small sets, so that objects collide and depend on each other. A request seldom has more than one fault.
"""
from ipaddress import ip_network

from .api import COLLECTIONS, FLOATING, GATEWAY, INTERFACE, MEMBERS, PROJECTS, addresses_of, singular

PUBLIC = {"router:external": True, "provider:network_type": "flat", "provider:physical_network": "public"}
DHCP_OPTIONS = (("tftp-server", "10.3.0.9"), ("tftp-server", "boot.example.org"), ("66", "10.3.0.9"), ("bootfile-name", "pxelinux.0"),
                ("ntp-server", "192.0.2.123"), ("dns-server", "192.0.2.54"), ("mtu", "1300"), ("domain-name", "example.org"),
                ("server-ip-address", "10.3.0.8"), ("wpad", "http://wpad.example.org/"), ("no-such-option", "1"),
                ("dhcp_disabled", "true"))


class NothingSuitable(Exception):
    """The cloud has no object for this request."""


def host_in(subnet, number):
    network = ip_network(subnet["cidr"])
    return str(network[number % network.num_addresses])


def external_network(s):
    return s.pick(s.cloud.all("network", **{"router:external": True}))


def inner_networks(s):
    return s.cloud.all("network", **{"router:external": False})


def inner_subnets(s, **attributes):
    return [subnet for network in inner_networks(s) for subnet in s.cloud.all("subnet", network_id=network["id"], **attributes)]


def creator(s, parent, attributes):
    """The caller that creates an object in another. An admin does so for the owner's project."""
    caller = s.actor(parent)
    if caller == "admin":
        attributes["project_id"] = parent["project_id"]
    return caller


def open_cloud(s):
    """An external network, and for each member a router with guests behind it."""
    for caller in PROJECTS:  # this creates the default groups
        s.send(caller, "GET", "security-groups?project_id=" + PROJECTS[caller])
    public = s.create("admin", "networks", {"name": s.name(), **PUBLIC})
    s.create("admin", "subnets", {"network_id": public["id"], "cidr": "203.0.113.0/24", "ip_version": 4, "enable_dhcp": False})
    for number, caller in enumerate(s.random.sample(MEMBERS, s.one_of(1, 2))):
        network = s.create(caller, "networks", {"name": s.name()})
        subnet = s.create(caller, "subnets", {"network_id": network["id"], "cidr": f"10.{number}.0.0/24", "ip_version": 4,
                                              **subnet_settings(s, f"10.{number}.0.0/24")})
        if number == 0 and s.chance(0.4):
            add_second_router(s, subnet)
        router = s.create(caller, "routers", {"name": s.name(), "external_gateway_info": {"network_id": public["id"]}})
        change_interface(s, caller, router, "add", {"subnet_id": subnet["id"]})
        group = s.pick(s.cloud.all("security_group", project_id=PROJECTS[caller]))
        s.create(caller, "security-group-rules", {"security_group_id": group["id"], "direction": "ingress",
                                                  "protocol": s.one_of("tcp", "udp", "icmp")})
        ports = [s.create(caller, "ports", {"name": s.name(), "network_id": network["id"]}) for _ in range(2)]
        s.create(caller, "floatingips", {"floating_network_id": public["id"], "port_id": ports[0]["id"]})


def create_network(s):
    attributes = {"name": s.name()} | s.one_of({}, {}, {"mtu": 1300}, {"port_security_enabled": False}, {"description": "text"})
    caller = s.one_of(*PROJECTS)
    if s.chance(0.8 if caller == "admin" else 0.1):
        attributes["shared"] = True
    if network := s.create(caller, "networks", attributes):
        create_subnet(s, network)


def try_network(s):
    vlan = {"provider:network_type": "vlan", "provider:physical_network": "public", "provider:segmentation_id": s.one_of(7, 4095)}
    s.create(s.one_of("admin", "admin", "alice"), "networks", s.one_of(
        PUBLIC, vlan, PUBLIC | {"provider:physical_network": "unknown"}, {"router:external": True}, {"mtu": 67}, {"mtu": 9500},
        {"name": "x" * 256}, {"colour": "red"}, {"admin_state_up": "maybe"}, {"admin_state_up": "false"}, {"status": "DOWN"},
        {"project_id": PROJECTS["bob"]}), briefly=True)


def update_network(s):
    network = s.pick(s.cloud.all("network"))
    choices = [{"name": s.name()}, {"description": "other"}, {"mtu": s.one_of(1280, 1350, 1400)}, {"status": "DOWN"},
               {"port_security_enabled": not network["port_security_enabled"]}]
    if not network["router:external"]:
        choices += [{"shared": not network["shared"]}] * 2
    attributes = s.one_of(*choices)
    s.update("admin" if "shared" in attributes and s.chance(0.8) else s.actor(network), "networks", network, attributes)


def subnet_settings(s, cidr):
    if ":" in cidr:
        return s.one_of({}, {"dns_nameservers": s.one_of(["2001:db8::53"], ["::"], [])})
    route = {"destination": s.one_of("172.20.0.0/16", "172.21.0.0/24", "0.0.0.0/0"), "nexthop": host_in({"cidr": cidr}, 9)}
    return s.one_of({}, {"dns_nameservers": s.one_of(["192.0.2.53"], ["192.0.2.54", "192.0.2.53"], ["0.0.0.0"], [])},
                    {"dns_nameservers": ["0.0.0.0"]}, {"host_routes": s.one_of([route], [route], [])}, {"enable_dhcp": s.chance(0.5)})


def create_subnet(s, network=None):
    network = network or s.pick(inner_networks(s))
    number = s.random.randrange(6)
    if s.chance(0.7):
        cidr = f"10.{number}.0.0/{s.one_of(24, 24, 24, 28)}"
        attributes = {"ip_version": 4} | s.one_of({}, {}, {}, {"gateway_ip": None}, {"gateway_ip": f"10.{number}.0.14"},
                                                  {"allocation_pools": [{"start": f"10.{number}.0.10", "end": f"10.{number}.0.12"}]})
    else:
        cidr = f"fd00:{number + 1}::/64"
        mode = s.one_of("slaac", "dhcpv6-stateful", "dhcpv6-stateless", None)
        attributes = {"ip_version": 6, "gateway_ip": f"fd00:{number + 1}::{s.one_of('1', '1', '')}"}
        attributes |= {"ipv6_address_mode": mode, "ipv6_ra_mode": mode} if mode else {}
    attributes |= {"name": s.name(), "network_id": network["id"], "cidr": cidr, **subnet_settings(s, cidr)}
    if (subnet := s.create(creator(s, network, attributes), "subnets", attributes)) and subnet["ipv6_address_mode"]:
        s.send("admin", "GET", "ports?network_id=" + network["id"])


def try_subnet(s):
    network = s.pick(inner_networks(s))

    def pools(*ranges):
        return {"allocation_pools": [{"start": f"10.9.0.{first}", "end": f"10.9.0.{last}"} for first, last in ranges]}

    ipv6 = {"cidr": "fd00:13::/64", "ip_version": 6}
    s.create(s.owner(network), "subnets", {"network_id": network["id"], "cidr": "10.9.0.0/24", "ip_version": 4} | s.one_of(
        {"cidr": "10.9.0.7/24"}, {"cidr": "10.9.0.0/30"}, {"cidr": "10.9.0.0/31"}, {"cidr": "10.9.0.0/33"}, {"cidr": "224.0.0.0/24"},
        {"ip_version": 6}, {"gateway_ip": "10.9.0.0"}, {"gateway_ip": "10.9.0.255"}, {"gateway_ip": "10.8.0.1"}, pools((1, 9)),
        pools((2, 9), (9, 20)), pools((9, 2)), pools((2, 255)), pools((20, 30), (2, 9)), {"dns_nameservers": ["x"]},
        {"dns_nameservers": ["192.0.2.53"] * 2}, {"ipv6_ra_mode": "slaac"}, ipv6, ipv6 | {"gateway_ip": "fd00:13::"},
        ipv6 | {"cidr": "fd00:13::/80", "ipv6_address_mode": "slaac"},
        ipv6 | {"ipv6_address_mode": "slaac", "ipv6_ra_mode": "dhcpv6-stateful"}), briefly=True)


def update_subnet(s):
    subnet = s.pick(inner_subnets(s))
    choices = [{"name": s.name()}, {"cidr": subnet["cidr"]}, *[subnet_settings(s, subnet["cidr"]) or {"description": "other"}] * 3]
    if subnet["ip_version"] == 4:
        choices += [{"gateway_ip": s.one_of(None, host_in(subnet, 1), host_in(subnet, 14))},
                    {"allocation_pools": [{"start": host_in(subnet, s.one_of(1, 4, 4)), "end": host_in(subnet, 13)}]}]
    s.update(s.actor(subnet), "subnets", subnet, s.one_of(*choices))


def create_pool(s):
    caller = s.one_of(*PROJECTS)
    attributes = {"name": s.name(), "prefixes": ["10.64.0.0/23"], "default_prefixlen": 24} | s.one_of(
        {}, {}, {"shared": True}, {"prefixes": ["10.65.1.0/24", "10.65.0.0/24"]}, {"min_prefixlen": 25}, {"default_quota": 256},
        {"max_prefixlen": 26}, {"prefixes": ["10.64.0.0/23", "fd00:64::/48"]}, {"prefixes": []})
    if s.create(caller, "subnetpools", attributes):
        use_pool(s)


def use_pool(s):
    pool = s.pick(s.cloud.all("subnetpool"))
    if s.chance(0.3):
        s.update(s.actor(pool), "subnetpools", pool, s.one_of(
            {"name": s.name()}, {"prefixes": [*pool["prefixes"], "10.66.0.0/24"]}, {"prefixes": ["10.67.0.0/24"]},
            {"default_prefixlen": 25}, {"max_prefixlen": 20}, {"shared": True}))
    elif network := s.create(s.actor(pool), "networks", {"name": s.name()}):
        wish = s.one_of({}, {}, {"prefixlen": 28}, {"cidr": "10.64.1.0/24"}, {"prefixlen": 7})
        # Which free prefix a pool hands out is up to the server, so only its first subnet leaves that open.
        if s.cloud.all("subnet", subnetpool_id=pool["id"]) or len(pool["prefixes"]) > 1:
            wish = {"cidr": s.one_of("10.64.0.0/24", "10.64.1.0/24", "10.65.1.0/24")}
        s.create(s.owner(network), "subnets", {"network_id": network["id"], "subnetpool_id": pool["id"], "ip_version": 4, **wish})


def wished_addresses(s, network_id):
    subnet = s.pick([subnet for subnet in s.cloud.all("subnet", network_id=network_id)
                     if subnet["ipv6_address_mode"] in (None, "dhcpv6-stateful")])
    return s.one_of([{"subnet_id": subnet["id"]}], [{"ip_address": host_in(subnet, s.random.randrange(2, 12))}],
                    [{"subnet_id": subnet["id"], "ip_address": host_in(subnet, s.random.randrange(2, 12))}])


def port_settings(s, project):
    groups = [group["id"] for group in s.cloud.all("security_group", project_id=project)]
    name, value = s.one_of(*DHCP_OPTIONS, DHCP_OPTIONS[0], DHCP_OPTIONS[0])
    pair = {"ip_address": s.one_of("172.16.0.0/16", "10.0.0.253", "10.1.0.253")}
    pair |= s.one_of({}, {}, {"mac_address": "02:00:00:00:01:01"})
    return s.one_of(
        *[{"security_groups": s.random.sample(groups, min(len(groups), s.one_of(0, 1, 1, 2)))}] * 3,
        {"port_security_enabled": False, "security_groups": []}, {"port_security_enabled": s.chance(0.5)},
        {"allowed_address_pairs": s.one_of([pair], [pair], [])}, *[{"extra_dhcp_opts": [{"opt_name": name, "opt_value": value}]}] * 3,
        {"admin_state_up": s.chance(0.5)}, {"device_id": "vm", "device_owner": "compute:nova"}, {"description": "text"})


def create_port(s):
    network = s.pick(inner_networks(s))
    attributes = {"name": s.name(), "network_id": network["id"]}
    caller = s.one_of(*MEMBERS) if network["shared"] else creator(s, network, attributes)
    versions = [subnet["ip_version"] for subnet in s.cloud.all("subnet", network_id=network["id"])]
    # Which of several subnets serves a port is up to the server.
    if len(set(versions)) < len(versions) or (versions and s.chance(0.3)):
        attributes["fixed_ips"] = wished_addresses(s, network["id"])
    if s.chance(0.6):
        attributes |= port_settings(s, attributes.get("project_id", PROJECTS[caller]))
    s.create(caller, "ports", attributes)


def try_port(s):
    subnet = s.pick(inner_subnets(s, ip_version=4))
    other = s.pick(s.cloud.guests())
    attributes = {"network_id": subnet["network_id"], "fixed_ips": []}
    s.create(s.owner(subnet), "ports", attributes | s.one_of(
        *({"fixed_ips": [{"ip_address": address}]} for address in (host_in(subnet, 0), host_in(subnet, -1), "192.0.2.9", "x")),
        {"fixed_ips": [{"ip_address": host_in(subnet, 13)}] * 2}, {"fixed_ips": [{"subnet_id": s.pick(s.cloud.all("subnet"))["id"]}]},
        {}, {"mac_address": other["mac_address"]}, {"mac_address": "02:00:00:00:02:02"}, {"mac_address": "00:00:00:00:00:00"},
        {"security_groups": [s.pick(s.cloud.all("security_group") + s.cloud.deleted["security_group"])["id"]]},
        {"port_security_enabled": False, "allowed_address_pairs": [{"ip_address": "10.0.0.253"}]},
        {"binding:host_id": "sandbox"}, {"device_owner": INTERFACE}), briefly=True)


def update_port(s):
    port = s.pick([port for port in s.cloud.guests() if not s.cloud.parents_of(port)])
    s.update(s.actor(port), "ports", port, port_settings(s, port["project_id"]))


def change_addresses(s):
    port = s.pick([port for port in s.cloud.guests() if not s.cloud.parents_of(port)])
    wish = wished_addresses(s, port["network_id"])
    # Which of its addresses in a subnet a port keeps is up to the server.
    if "ip_address" not in wish[0] and sum(fixed["subnet_id"] == wish[0]["subnet_id"] for fixed in port["fixed_ips"]) > 1:
        raise NothingSuitable
    # Neutron would keep the forwardings of a port without addresses.
    nothing = wish if has_forwardings(s, port["id"]) else []
    if s.update(s.actor(port), "ports", port, {"fixed_ips": s.one_of(wish, wish, port["fixed_ips"] + wish, nothing)}).succeeded:
        s.send("admin", "GET", "floatingips")


def update_interface(s):
    port = s.pick(s.cloud.all("port", device_owner=INTERFACE))
    s.update(s.owner(port), "ports", port, s.one_of({"fixed_ips": []}, {"fixed_ips": []}, {"name": s.name()}))


def share_address(s):
    """A port reserves an address that a guest has as an allowed address pair."""
    parent = s.pick([port for port in s.cloud.guests() if port["port_security_enabled"] and port["fixed_ips"]
                     and not s.cloud.parents_of(port)
                     and port["project_id"] == s.cloud.get("network", port["network_id"])["project_id"]])
    subnet = s.pick([subnet for fixed in parent["fixed_ips"] for subnet in inner_subnets(s, id=fixed["subnet_id"], ip_version=4)])
    caller, address = s.owner(parent), host_in(subnet, 108)
    shared = s.create(caller, "ports", {"name": s.name(), "network_id": parent["network_id"], "fixed_ips": [{"ip_address": address}]})
    if shared and s.update(caller, "ports", parent, {"allowed_address_pairs": [{"ip_address": address}]}).succeeded:
        s.create(caller, "floatingips", {"floating_network_id": external_network(s)["id"], "port_id": shared["id"]})
        if s.chance(0.7):
            s.update(caller, "ports", shared, {"device_id": "lb-1", "device_owner": "Octavia"})
        if s.chance(0.3):
            s.update("admin", "ports", shared, {"binding:host_id": "sandbox", "device_id": "vm", "device_owner": "compute:nova"})


def show_router_ports(s, router):
    s.send("admin", "GET", "ports?device_id=" + router["id"])


def change_interface(s, caller, router, verb, body):
    if s.send(caller, "PUT", f"routers/{router['id']}/{verb}_router_interface", body).succeeded:
        show_router_ports(s, router)


def create_router(s):
    gateway = {"external_gateway_info": {"network_id": external_network(s)["id"]}} if s.chance(0.5) else {}
    s.create(s.one_of(*MEMBERS), "routers", {"name": s.name(), **gateway})


def add_second_router(s, subnet):
    """It has a gateway, and another address than `gateway_ip` in the subnet."""
    caller = s.owner(subnet)
    router = s.create(caller, "routers", {"name": s.name(), "external_gateway_info": {"network_id": external_network(s)["id"]}})
    port = s.create(caller, "ports", {"network_id": subnet["network_id"], "fixed_ips": [{"ip_address": host_in(subnet, 77)}]})
    change_interface(s, caller, router, "add", {"port_id": port["id"]})


def update_router(s):
    router = s.pick(s.cloud.all("router"))
    public = {"network_id": external_network(s)["id"]}
    caller, attributes = s.one_of(
        *[(s.actor(router), {"external_gateway_info": info}) for info in (public, public, None, {})],
        (s.one_of("admin", "admin", s.owner(router)), {"external_gateway_info": public | {"enable_snat": s.chance(0.3)}}),
        (s.actor(router), {"name": s.name()}), (s.actor(router), {"admin_state_up": s.chance(0.7)}))
    s.update(caller, "routers", router, attributes)
    align_gateway(s, router)


def align_gateway(s, router):
    """Neutron changes a gateway even in a request that it refuses, and always turns SNAT on. This repeats that for kiln."""
    before = router["external_gateway_info"]
    now = s.send("admin", "GET", "routers/" + router["id"]).answer["router"]["external_gateway_info"]
    if before and not now and s.steps[-2]["method"] == "DELETE":
        s.update("admin", "routers", router, {"external_gateway_info": None})
    elif before and now and now["enable_snat"] and not before["enable_snat"]:
        for is_enabled in (False, True):
            s.update("admin", "routers", router,
                     {"external_gateway_info": {"network_id": now["network_id"], "enable_snat": is_enabled}})


def try_router(s):
    public = {"network_id": external_network(s)["id"]}
    s.create(s.one_of("admin", "alice"), "routers", {"external_gateway_info": s.one_of(
        {"network_id": s.pick(inner_networks(s))["id"]}, public | {"enable_snat": False},
        *(public | {"external_fixed_ips": [{"ip_address": address}]} for address in ("203.0.113.99", "203.0.113.2", "192.0.2.9")))},
        briefly=True)


def add_interface(s):
    router = s.pick(s.cloud.all("router"))
    if s.chance(0.85):
        subnet = s.pick(inner_subnets(s, **({} if s.chance(0.15) else {"project_id": router["project_id"]})))
        body, subnets = {"subnet_id": subnet["id"]}, [subnet]
    else:
        port = s.pick([port for port in s.cloud.guests() if port["project_id"] == router["project_id"] and not s.cloud.is_in_use(port)])
        body, subnets = {"port_id": port["id"]}, [s.cloud.get("subnet", fixed["subnet_id"]) for fixed in port["fixed_ips"]]
    ports_before = s.cloud.all("port", device_id=router["id"])
    added = s.send(s.actor(router), "PUT", f"routers/{router['id']}/add_router_interface", body)
    if not added.succeeded:
        return
    # The servers disagree on the ports of a second IPv6 subnet, and Neutron fails on a foreign subnet later.
    if added.answer["port_id"] in [port["id"] for port in ports_before] or any(s.owner(one) != s.owner(router) for one in subnets):
        s.send("admin", "PUT", f"routers/{router['id']}/remove_router_interface", body)
    show_router_ports(s, router)


def remove_interface(s):
    port = s.pick(s.cloud.all("port", device_owner=INTERFACE))
    router = s.cloud.get("router", port["device_id"]) if s.chance(0.85) else s.pick(s.cloud.all("router"))
    change_interface(s, s.actor(router), router, "remove",
                     s.one_of({"port_id": port["id"]}, {"subnet_id": port["fixed_ips"][0]["subnet_id"]}))


def change_routes(s):
    interface = s.pick(s.cloud.all("port", device_owner=INTERFACE))
    router = s.cloud.get("router", interface["device_id"])
    hops = [address for port in s.cloud.guests() if port["network_id"] == interface["network_id"]
            for address in addresses_of(port) if ":" not in address]
    hop = s.one_of(*hops, *hops, *hops, "192.0.2.9", "203.0.113.9")
    # OVN spreads traffic over the next hops of one destination, so each has its own.
    route = {"destination": f"172.16.{hop.rpartition('.')[2]}.0/24", "nexthop": hop}
    verb = s.one_of("", "", "/add_extraroutes", "/add_extraroutes", "/remove_extraroutes")
    if verb == "/add_extraroutes" and any(old["destination"] == route["destination"] and old != route for old in router["routes"]):
        raise NothingSuitable
    routes = s.one_of([route], [route], router["routes"][:1])
    s.send(s.actor(router), "PUT", f"routers/{router['id']}{verb}", {"router": {"routes": routes}})


def route_through_guest(s):
    """A guest forwards for a network behind it."""
    interface = s.pick(s.cloud.all("port", device_owner=INTERFACE))
    router = s.cloud.get("router", interface["device_id"])
    subnet = s.pick(inner_subnets(s, id=interface["fixed_ips"][0]["subnet_id"], ip_version=4))
    if port := s.create(s.owner(subnet), "ports", {"network_id": subnet["network_id"], "port_security_enabled": False,
                                                   "fixed_ips": [{"subnet_id": subnet["id"]}]}):
        hop = next(address for address in addresses_of(port) if ":" not in address)
        s.update(s.owner(router), "routers", router, {"routes": [{"destination": "172.17.0.0/24", "nexthop": hop}]})


def target_port(s, project):
    return s.pick([port for port in s.cloud.guests() if port["project_id"] == project or s.chance(0.1)])


def has_forwardings(s, port_id):
    return bool(s.cloud.all("port_forwarding", internal_port_id=port_id))


def create_floating_ip(s):
    caller = s.one_of(*MEMBERS)
    attributes = {"floating_network_id": external_network(s)["id"]}
    if s.chance(0.5):
        attributes["port_id"] = target_port(s, PROJECTS[caller])["id"]
    elif s.chance(0.3):
        attributes |= {"project_id": PROJECTS[caller]} | s.one_of(
            *({"floating_ip_address": f"203.0.113.{number}"} for number in (2, 50, 50)), {"floating_ip_address": "192.0.2.9"},
            {"floating_network_id": s.pick(inner_networks(s))["id"]}, {"fixed_ip_address": "10.0.0.2"})
        caller = s.one_of("admin", "admin", caller)
    s.create(caller, "floatingips", attributes, briefly=has_forwardings(s, attributes.get("port_id")))


def update_floating_ip(s):
    floating = s.pick(s.cloud.all("floatingip"))
    port = target_port(s, floating["project_id"])
    if has_forwardings(s, port["id"]):
        raise NothingSuitable
    caller = s.actor(floating) if port["project_id"] == floating["project_id"] else s.owner(floating)
    s.update(caller, "floatingips", floating, s.one_of(
        {"port_id": port["id"]}, {"port_id": port["id"]}, {"port_id": None}, {"description": "other"},
        {"port_id": port["id"], "fixed_ip_address": s.one_of(*addresses_of(port), "10.0.0.99")}))


def create_forwarding(s):
    port = s.pick(s.cloud.guests())
    address = s.pick([address for address in addresses_of(port) if ":" not in address])
    own = s.cloud.all("floatingip", project_id=port["project_id"])
    free = [floating for floating in own if not floating["port_id"] or s.chance(0.15)]
    floating = s.pick(free) if free else s.create(s.owner(port), "floatingips", {"floating_network_id": external_network(s)["id"]})
    if floating:
        s.create(s.actor(floating), f"floatingips/{floating['id']}/port_forwardings", {
            "protocol": s.one_of("tcp", "tcp", "udp"), "external_port": s.one_of(2222, 2222, 80),
            "internal_port": s.one_of(22, 80, 5000),
            "internal_port_id": port["id"], "internal_ip_address": address})
        s.send(s.owner(floating), "GET", "floatingips/" + floating["id"])


def change_forwarding(s):
    forwarding = s.pick(s.cloud.all("port_forwarding"))
    caller = s.actor(s.cloud.get("floatingip", forwarding["floatingip_id"]))
    collection = f"floatingips/{forwarding['floatingip_id']}/port_forwardings"
    if s.chance(0.3):
        s.send(caller, "DELETE", f"{collection}/{forwarding['id']}")
    else:
        s.update(caller, collection, forwarding, s.one_of({"external_port": s.one_of(2222, 80, 0)}, {"internal_port": s.one_of(22, 80)},
                                                          {"protocol": s.one_of("tcp", "udp")}, {"description": "other"}))
    s.send(caller, "GET", collection)


def create_group(s):
    if group := s.create(s.one_of(*MEMBERS), "security-groups", {"name": "default" if s.chance(0.1) else s.name()}):
        create_rule(s, group)


def update_group(s):
    group = s.pick(s.cloud.all("security_group"))
    s.update(s.actor(group), "security-groups", group, s.one_of({"name": s.name()}, {"description": "other"}))


def ports_from(first, last):
    return {"port_range_min": first, "port_range_max": last}


def create_rule(s, group=None):
    group = group or s.pick([group for group in s.cloud.all("security_group") if s.owner(group) in MEMBERS])
    is_ipv6 = s.chance(0.2)
    remote = s.pick([other for other in s.cloud.all("security_group") if other["project_id"] == group["project_id"] or s.chance(0.1)])
    attributes = {"security_group_id": group["id"], "direction": s.one_of("ingress", "ingress", "egress"),
                  "ethertype": "IPv6" if is_ipv6 else "IPv4"}
    attributes |= s.one_of({}, {"protocol": "tcp"}, {"protocol": "tcp", **ports_from(22, 22)}, {"protocol": "6", **ports_from(23, 80)},
                           {"protocol": "udp", **ports_from(5000, 5001)}, {"protocol": "ipv6-icmp" if is_ipv6 else "icmp"},
                           {"protocol": "icmp", "port_range_min": s.one_of(0, 128 if is_ipv6 else 8)}, {"protocol": "vrrp"})
    attributes |= s.one_of({}, {}, {"remote_group_id": remote["id"]}, {"remote_ip_prefix": s.one_of(
        *(("fd00:1::/64", "::/0") if is_ipv6 else ("10.0.0.0/24", "10.0.0.0/30", "198.51.100.0/24", "0.0.0.0/0")))})
    s.create(creator(s, group, attributes), "security-group-rules", attributes)


def try_rule(s):
    group = s.pick(s.cloud.all("security_group"))
    attributes = {"security_group_id": group["id"], "direction": "ingress", "protocol": "tcp", "remote_ip_prefix": "192.0.2.0/24"}
    s.create(s.owner(group), "security-group-rules", attributes | s.one_of(
        ports_from(1, 65535), ports_from(80, 22), ports_from(0, 22), ports_from(22, None), ports_from(22, 65536),
        ports_from("22", "22"),
        {"protocol": None, **ports_from(22, 22)}, {"protocol": "icmp", **ports_from(None, 0)},
        {"protocol": "icmp", **ports_from(256, 0)},
        {"protocol": "gre", **ports_from(22, 22)}, {"protocol": "TCP"}, {"protocol": "256"}, {"protocol": "ipv6-icmp"},
        {"remote_ip_prefix": "192.0.2.7/24"}, {"remote_ip_prefix": "192.0.2.7"}, {"ethertype": "IPv6"}, {"direction": "in"},
        {"remote_group_id": group["id"]}), briefly=True)


def some_object(s, collections=COLLECTIONS, deleted=0.08):
    collection = s.one_of(*collections)
    kind = singular(collection)
    candidates = s.cloud.deleted[kind] if s.chance(deleted) else s.cloud.all(kind)
    return collection, s.pick([one for one in candidates if one.get("device_owner") not in (GATEWAY, FLOATING)])


def delete(s):
    collection, one = some_object(s)
    caller = s.actor(one)
    # The next request of its project would create another default group, at a moment that is up to the server.
    if one.get("name") == "default" and caller == "admin":
        raise NothingSuitable
    # Neutron deletes these floating IPs even if it then refuses to delete their network.
    if collection == "networks" and s.cloud.all("floatingip", floating_network_id=one["id"], port_id=None):
        raise NothingSuitable
    deletion = s.send(caller, "DELETE", f"{collection}/{one['id']}")
    if deletion.succeeded and collection in ("subnets", "ports"):
        s.send("admin", "GET", "floatingips" if collection == "ports" else "ports")
    if collection == "routers" and deletion.status in (400, 409):
        align_gateway(s, one)


def change_tags(s):
    collection, one = some_object(s, COLLECTIONS[:-1])
    path, tag = f"{collection}/{one['id']}/tags", s.one_of("red", "blue")
    s.send(s.actor(one), *s.one_of(("PUT", path, {"tags": s.one_of(["red", "blue"], ["blue"], ["red", "red"])}),
                                   ("PUT", f"{path}/{tag}"),
                                   ("PUT", f"{path}/{tag}"), ("DELETE", f"{path}/{tag}"), ("DELETE", path), ("GET", f"{path}/{tag}")))


def update_stale(s):
    collection, one = some_object(s, COLLECTIONS[:-1], deleted=0)
    s.send(s.owner(one), "PUT", f"{collection}/{one['id']}", {singular(collection): {"description": "stale"}},
           headers={"If-Match": "revision_number=999"})


def read(s):
    collection, one = some_object(s)
    if s.chance(0.3):
        s.send(s.one_of(*PROJECTS), "GET", f"{collection}/{one['id']}")
    elif "name" in one and s.chance(0.25):
        s.send("admin", "GET", f"{collection}?fields=name&sort_key=name&sort_dir={s.one_of('asc', 'desc')}&limit=3")
    else:
        filters = [f"{key}={one[key]}" for key in ("name", "project_id", "network_id", "direction", "ip_version", "shared")
                   if one.get(key)]
        filters += ["tags=red", "not-tags-any=red,blue"] if collection != "security-group-rules" else []
        caller = s.one_of(*MEMBERS)
        query = "?" + s.one_of(*filters, "description=other", "colour=red") if s.chance(0.6) else ""
        s.send(caller, "GET", collection + query)


def meet_quota(s):
    caller = s.one_of(*MEMBERS)
    path = "quotas/" + PROJECTS[caller]
    collection, attributes = s.one_of(("networks", {}), ("routers", {}), ("security-groups", {"name": s.name()}),
                                      ("floatingips", {"floating_network_id": external_network(s)["id"]}))
    kind = singular(collection)
    limit = len(s.cloud.all(kind, project_id=PROJECTS[caller])) + s.one_of(0, 0, 1)
    if s.send("admin" if s.chance(0.85) else caller, "PUT", path, {"quota": {kind: limit}}).succeeded:
        s.create(caller, collection, attributes, briefly=True)
        s.send(s.one_of(*PROJECTS), "GET", path + s.one_of("", "/details"))
        s.send("admin", "DELETE", path)


ACTIONS = {create_network: 4, try_network: 2, update_network: 3, create_subnet: 4, try_subnet: 3, update_subnet: 5, create_pool: 1.5,
           use_pool: 2, create_port: 9, try_port: 3, update_port: 8, change_addresses: 4, update_interface: 1.5, share_address: 1.5,
           create_router: 1, update_router: 3, try_router: 1, add_interface: 6, remove_interface: 2, change_routes: 3,
           route_through_guest: 1, create_floating_ip: 3, update_floating_ip: 4, create_forwarding: 3, change_forwarding: 3,
           create_group: 2, update_group: 1, create_rule: 6, try_rule: 3, delete: 7, change_tags: 4, update_stale: 1, read: 7,
           meet_quota: 1}
DELETIONS = {delete: 8, remove_interface: 1}
