"""The intended differences. docs/reference/api.md lists their ids, and each has a function here that recognises it.

The first comment of a function says why kiln differs.
A function takes a comparison.Case, in which `theirs` is Neutron's side and `ours` is kiln's.
"""
import re
from ipaddress import ip_address, ip_network
from pathlib import Path

from .api import FLOATING, GATEWAY, INTERFACE, PROJECTS, addresses_of
from .comparison import ABSENT
from .names import NAME
from .packets import OUTSIDE

REFERENCE = Path(__file__).resolve().parents[3] / "docs/reference/api.md"
RECOGNISERS = {}


def listed(*aspects):
    def register(function):
        RECOGNISERS[function.__name__.replace("_", "-")] = aspects, function
        return function
    return register


def listed_id(case):
    return next((name for name, (aspects, matches) in RECOGNISERS.items() if case.aspect in aspects and matches(case)), None)


def check_reference():
    section = REFERENCE.read_text().partition("\n## Differences from Neutron\n")[2].partition("\n## ")[0]
    if unmatched := set(re.findall(r"^\| `([a-z0-9-]+)` \|", section, re.M)) ^ set(RECOGNISERS):
        raise RuntimeError(f"only one of {REFERENCE} and {__file__} has: {', '.join(sorted(unmatched))}")


def statuses(case):
    return case.theirs.status, case.ours.status


def both_refuse(case):
    return 400 <= case.theirs.status < 500 and 400 <= case.ours.status < 500


def only_kiln_accepts(case, route, status=400):
    return re.fullmatch(route, case.where) and case.theirs.status == status and case.ours.succeeded


def only_neutron_accepts(case, route, error):
    return re.fullmatch(route, case.where) and case.theirs.succeeded and case.ours.error == error


def named_objects(case):
    return [one for name in NAME.findall(f"{case.request.path} {case.request.body}") if (one := case.cloud.find(name))]


def is_callers(case, one):
    return case.request.caller == "admin" or one.get("project_id") == PROJECTS[case.request.caller]


def network_of(case, one):
    return case.cloud.get("network", one.get("network_id"))


def subnets_of(case, port, version):
    subnets = [case.cloud.get("subnet", fixed["subnet_id"]) for fixed in port["fixed_ips"]]
    return [subnet for subnet in subnets if subnet.get("ip_version") == version]


def differing_keys(case):
    if not isinstance(case.theirs, dict) or not isinstance(case.ours, dict):
        return None
    return {key for key in case.theirs | case.ours if case.theirs.get(key, ABSENT) != case.ours.get(key, ABSENT)}


# Attributes

ONLY_IN_NEUTRON = {
    "network": "ipv4_address_scope ipv6_address_scope is_default", "subnet": "service_types",
    "router": "enable_default_route_bfd enable_default_route_ecmp external_gateways flavor_id ha ha_vr_id distributed gw_port_id",
    "security_group": "shared", "quota": "rbac_policy",
    "security_group_rule": "belongs_to_default_sg normalized_cidr remote_address_group_id standard_attr_id tags",
    "port_forwarding": "external_port_range internal_port_range"}
ONLY_IN_KILN = {"subnet": "shared", "floatingip": "subnet_id", "interface": "project_id",
                "port_forwarding": "project_id tenant_id created_at updated_at revision_number"}


@listed("field")
def missing_attributes(case):
    # kiln does not offer these extensions.
    kind, _, name = case.where.partition(".")
    if case.where == "floatingip.port_forwardings" and isinstance(case.theirs, list):
        keys = ("protocol", "external_port", "internal_ip_address", "internal_port")
        theirs, ours = (sorted(str([one[key] for key in keys]) for one in side) for side in (case.theirs, case.ours))
        return theirs == ours
    return case.ours == ABSENT and name in ONLY_IN_NEUTRON.get(kind, "").split()


@listed("field")
def extra_attributes(case):
    # Clients ignore attributes that they do not know.
    kind, _, name = case.where.partition(".")
    return case.theirs == ABSENT and name in ONLY_IN_KILN.get(kind, "").split()


@listed("field", "setting")
def default_mtu(case):
    # 1400 is the default of configured switches too.
    if case.aspect == "field":
        return (case.where, case.theirs, case.ours) == ("network.mtu", 1442, 1400)
    return case.where in ("dhcp option 26", "advertisement option 5") and (case.theirs[-4:], case.ours[-4:]) == ("05a2", "0578")


@listed("field")
def tunnel_id(case):
    # OVN chooses the tunnel key.
    return case.where == "network.provider:segmentation_id" and case.ours is None and case.subject["provider:network_type"] == "geneve"


@listed("field")
def ipv6_gateway(case):
    # kiln uses the same rule as for IPv4.
    given = case.request.given
    if case.request.route != "POST subnets" or given["ip_version"] != 6 or "gateway_ip" in given:
        return False
    network = ip_network(given["cidr"])
    return (case.where, case.ours) in (("subnet.gateway_ip", str(network[1])),
                                       ("subnet.allocation_pools", [{"start": str(network[2]), "end": str(network[-1])}]))


@listed("field")
def updated_pool(case):
    # An object has one form in all answers.
    if case.request.route != "PUT subnetpools":
        return False
    if case.where.endswith("_prefixlen"):
        return str(case.theirs) == case.ours
    return case.where in ("subnetpool.address_scope_id", "subnetpool.default_quota") and (case.theirs, case.ours) == (ABSENT, None)


@listed("field")
def rule_spelling(case):
    # The rule allows the same traffic.
    match case.where.removeprefix("security_group_rule."), case.theirs, case.ours:
        case ("description", None, "") | ("protocol", "ipv6-icmp", "icmp"):
            return case.where.startswith("security_group_rule.")
        case ("port_range_min", None, 1) | ("port_range_max", None, 65535):
            return True
        case "remote_ip_prefix", str(), str():
            return str(ip_network(case.theirs, strict=False)) in (case.ours, case.ours + "/32")
    return False


@listed("field")
def binding(case):
    # A port needs no binding before a VM can use it.
    if case.where == "port.binding:host_id":
        return case.ours == "" and (case.subject["device_owner"] == GATEWAY or case.subject["device_owner"] in ("", "Octavia")
                                    and case.cloud.parents_of(case.subject))
    return (case.where, case.ours) in (("port.binding:vif_type", "ovs"), ("port.binding:vif_details", {}))


@listed("field")
def port_status(case):
    # A port needs no binding before a VM can use it.
    if case.where == "floatingip.port_details" and differing_keys(case) == {"status"}:
        port, status = case.ours, case.ours["status"]
    elif case.where == "port.status":
        port, status = case.subject, case.ours
    else:
        return False
    if status == "ACTIVE":
        return port["admin_state_up"] and (port["device_owner"] in (INTERFACE, GATEWAY) or case.cloud.has_guests)
    if port["device_owner"] == GATEWAY:
        return not case.cloud.get("router", port["device_id"]).get("admin_state_up")
    return port["device_owner"] != INTERFACE and not (port["admin_state_up"] and case.cloud.has_guests)


@listed("field")
def disabled_router(case):
    # No chassis holds the gateway of a disabled router.
    states = (case.subject, case.cloud.get("router", case.subject.get("id")))
    return case.where == "router.status" and case.ours in ("BUILD", "ERROR") and any(one.get("admin_state_up") is False for one in states)


@listed("field")
def floating_ip_status(case):
    # The status shows whether traffic can pass.
    if case.where != "floatingip.status":
        return False
    is_routed = case.cloud.get("router", case.subject["router_id"]).get("admin_state_up")
    return case.ours == ("ACTIVE" if is_routed else "DOWN")


@listed("field", "object", "status")
def gateway_port_project(case):
    # Every object has a project.
    if case.aspect == "object":
        return case.theirs == ABSENT and case.subject.get("device_owner") == GATEWAY and case.request.caller != "admin"
    if case.where == "quota.port":
        gateways = [router for router in case.cloud.all("router", project_id=case.request.parts[1]) if router["external_gateway_info"]]
        return differing_keys(case) == {"used"} and case.ours["used"] == case.theirs["used"] + len(gateways)
    return case.where in ("port.project_id", "port.tenant_id") and case.theirs == "" and case.subject["device_owner"] == GATEWAY


@listed("field")
def floating_ip_port(case):
    # A floating IP and its port are one row.
    return case.subject.get("device_owner") == FLOATING and case.where in ("port.id", "port.mac_address")


@listed("field", "status")
def attached_port(case):
    # Port security and groups have no effect on a router's port.
    if case.aspect == "status":
        users = [port for port in case.cloud.all("port") if case.subject.get("id") in port["security_groups"]]
        return case.theirs.error == "SecurityGroupInUse" and users and all(port["device_owner"] == INTERFACE for port in users)
    return ((case.where, case.ours) in (("port.port_security_enabled", False), ("port.security_groups", []))
            and case.subject["device_owner"] == INTERFACE)


@listed("field", "status")
def interface_subnets(case):
    # OVN needs neither of Neutron's limits.
    if case.aspect == "status":
        return only_kiln_accepts(case, "PUT routers/add_router_interface") and re.search(
            "multiple IPv4 subnets|already contains IPv6 port", case.theirs.message)
    if case.where == "interface.subnet_id":
        return case.ours in case.subject["subnet_ids"]
    return case.where == "interface.port_id" and case.cloud.get("subnet", case.subject["subnet_id"]).get("ip_version") == 6


@listed("field")
def snat_stays_off(case):
    # Only an admin could turn SNAT off again.
    return (case.where == "router.external_gateway_info" and differing_keys(case) == {"enable_snat"} and not case.ours["enable_snat"]
            and case.subject["id"] in case.cloud.had_no_snat)


@listed("field")
def refused_deletion(case):
    # A request that has failed should change nothing.
    return (case.where == "router.external_gateway_info" and case.theirs is None
            and case.cloud.last_refused == f"DELETE routers/{case.subject['id']}")


@listed("object")
def external_subnets(case):
    # Clients written for the releases of Neutron that hid these subnets expect none.
    return (case.where == "subnet" and case.ours == ABSENT and case.subject["router:external"] and case.request.caller != "admin"
            and "network_id=" in case.request.path)


# Statuses

@listed("object", "status")
def foreign_ports(case):
    # A project's ports are private.
    port = case.subject
    if "mac_address" not in port or is_callers(case, port) or not is_callers(case, network_of(case, port)):
        return False
    return case.ours == ABSENT if case.aspect == "object" else case.ours.error == "PortNotFound"


@listed("status")
def foreign_objects(case):
    # kiln has one rule for all objects.
    is_foreign = not all(is_callers(case, one) for one in named_objects(case))
    return is_foreign and both_refuse(case) and case.ours.status in (403, 404) and case.theirs.status in (400, 403, 404)


@listed("status")
def foreign_subnet(case):
    # The answer reveals only that the id exists.
    return case.where.endswith(" ports") and case.theirs.error == "SubnetNotFound" and "is on another network" in case.ours.message


@listed("status")
def router_on_shared_network(case):
    # A router's port has no port security, so it could forge addresses.
    network = network_of(case, case.cloud.get("port", case.request.given.get("port_id")))
    return only_neutron_accepts(case, "PUT routers/add_router_interface", "PolicyNotAuthorized") and not is_callers(case, network)


@listed("status")
def harmless_settings(case):
    # The member gains no access.
    given = case.request.given
    if only_kiln_accepts(case, "(PUT|POST) routers", 403):
        before = case.subject.get("external_gateway_info") or {}
        return given["external_gateway_info"].get("enable_snat") in (True, before.get("enable_snat", True))
    if not only_kiln_accepts(case, "(PUT|POST) ports", 403):
        return False
    old = case.subject
    return (given.get("port_security_enabled", True) in (True, old.get("port_security_enabled", True))
            and given.get("allowed_address_pairs", []) in ([], old.get("allowed_address_pairs"))
            and all("ip_address" not in wish or wish in old.get("fixed_ips", []) for wish in given.get("fixed_ips", []))
            and {"port_security_enabled", "allowed_address_pairs", "fixed_ips"} & given.keys() and "mac_address" not in given)


@listed("status")
def repeated_elements(case):
    # The meaning is clear.
    return case.theirs.status == 400 and "uplicate" in case.theirs.message and "port_forwardings" not in case.where and (
        case.ours.succeeded or case.ours.error == "IpAddressInUse")


@listed("status")
def small_subnet(case):
    # OVN needs no address for DHCP.
    return only_kiln_accepts(case, "POST subnets") and case.request.given.get("cidr", "").endswith("/31")


@listed("status")
def small_mtu(case):
    # IPv4 needs 68 bytes.
    return only_neutron_accepts(case, "POST networks", "InvalidInput") and case.request.given.get("mtu", 68) < 68


@listed("status")
def unchanged_association(case):
    # Nothing is lost.
    if only_kiln_accepts(case, "PUT ports") and "associated to a floating ip" in case.theirs.message:
        kept = addresses_of(case.ours.answer["port"])
        return all(floating["fixed_ip_address"] in kept for floating in case.cloud.all("floatingip", port_id=case.subject["id"]))
    return (only_kiln_accepts(case, "PUT floatingips") and "multiple fixed IPv4" in case.theirs.message
            and case.ours.answer["floatingip"]["fixed_ip_address"] == case.subject["fixed_ip_address"])


@listed("status")
def binding_a_virtual_port(case):
    # A VM can take over a reserved address.
    return only_kiln_accepts(case, "PUT ports") and "virtual logical switch port" in case.theirs.message


@listed("status")
def forwarding_and_association(case):
    # Both would translate its replies.
    return (only_neutron_accepts(case, "(POST|PUT) floatingips", "PortHasPortForwarding")
            and case.cloud.all("port_forwarding", internal_port_id=case.request.given["port_id"]))


@listed("status")
def router_port_owner(case):
    # Only the router API attaches ports.
    # Neutron fails if such a port has no address.
    fails = (case.where, case.theirs.error, case.ours.error) == ("POST ports", "HTTPInternalServerError", "InvalidInput")
    return (only_neutron_accepts(case, "POST ports", "InvalidInput") or fails) and case.request.given.get("device_owner") == INTERFACE


@listed("status")
def low_quota(case):
    # The limit only stops new objects.
    return only_kiln_accepts(case, "PUT quotas") and "already used" in case.theirs.message


@listed("status")
def full_subnet_pool(case):
    # A full pool is no fault of the server.
    return statuses(case) == (500, 409) and case.ours.error == "SubnetAllocationError"


@listed("status")
def tags_of_missing_object(case):
    # The status is the same as for the object itself.
    return case.where.endswith("/tags") and not case.subject and not case.theirs.succeeded and case.ours.status == 404


# Neutron's type of error, and kiln's for the same fault.
RENAMED = {
    "IpAddressAlreadyAllocated": "IpAddressInUse", "RouterExternalGatewayInUseByFloatingIp": "RouterInUseByFloatingIP",
    "RouterInterfaceInUseByFloatingIP": "RouterInUseByFloatingIP", "RouterInterfaceNotFoundForSubnet": "RouterInterfaceNotFound",
    "PortSecurityAndIPRequiredForSecurityGroups": "PortSecurityPortHasSecurityGroup",
    "FipInUseByPortForwarding": "PortHasPortForwarding",
    "FloatingIPPortAlreadyAssociated": "PortHasBindingFloatingIP", "AdminRequired": "PolicyNotAuthorized",
    "HTTPForbidden": "PolicyNotAuthorized"}


@listed("status")
def error_type(case):
    # Programs depend on kiln's types.
    if case.theirs.status != case.ours.status:
        return False
    is_general = case.ours.error in ("BadRequest", "InvalidInput") or case.theirs.error == "HTTPNotFound"
    return is_general or RENAMED.get(case.theirs.error) == case.ours.error


@listed("status")
def error_status(case):
    # The statuses are the same as for an interface and for a floating IP.
    return (case.where, case.theirs.error, case.ours.error) in (
        ("PUT routers", "InvalidRoutes", "RouterInterfaceInUseByRoute"),
        ("POST floatingips/port_forwardings", "BadRequest", "ExternalGatewayForFloatingIPNotFound"))


# The faults that one request often has together, by its route.
COINCIDING = {
    "POST subnets": "SubnetPoolQuotaExceeded SubnetAllocationError",
    "PUT subnets": "GatewayIpInUse GatewayConflictWithAllocationPools",
    "(PUT|POST) ports": "PortSecurityPortHasSecurityGroup AddressPairAndPortSecurityRequired IpAddressAlreadyAllocated IpAddressInUse "
                        "IpAddressGenerationFailure PortSecurityAndIPRequiredForSecurityGroups",
    "PUT routers": "InvalidRoutes RouterInUseByFloatingIP",
    "DELETE routers": "InvalidRoutes RouterExternalGatewayInUseByFloatingIp RouterInUse",
    "PUT routers/add_router_interface": "BadRequest PortInUse IpAddressInUse",
    "PUT routers/remove_router_interface": "RouterInterfaceInUseByFloatingIP RouterInterfaceInUseByRoute "
                                           "SubnetNotFound RouterInterfaceNotFound",
    "(PUT|POST) floatingips": "PortHasPortForwarding BadRequest FloatingIPPortAlreadyAssociated ExternalGatewayForFloatingIPNotFound",
    "POST floatingips/port_forwardings": "BadRequest PortHasBindingFloatingIP"}


@listed("status")
def first_fault(case):
    # Both refuse the request.
    errors = {case.theirs.error, case.ours.error}
    if (case.where, case.theirs.error, case.ours.error) == ("POST networks", "PolicyNotAuthorized", "InvalidInput"):
        return "provider:segmentation_id" in case.ours.message
    if case.where == "PUT ports" and "associated to a floating ip" in case.theirs.message:
        return case.ours.error in ("IpAddressInUse", "IpAddressGenerationFailure")
    if statuses(case) == (404, 409) and case.theirs.error.endswith("NotFound"):
        # A conflict, and an object that the caller cannot see.
        hidden = [case.cloud.find(name) for name in NAME.findall(case.theirs.message)]
        if any(not one or not is_callers(case, one) for one in hidden):
            return True
    if case.ours.error == "NetworkSubnetPoolAffinityError":
        subnets = case.cloud.all("subnet", network_id=case.request.given["network_id"])
        return both_refuse(case) and any(subnet["subnetpool_id"] for subnet in subnets)
    return any(re.fullmatch(route, case.where) and errors <= set(faults.split()) for route, faults in COINCIDING.items())


# Packets

@listed("setting")
def lease_time(case):
    # One hour is the default of configured switches too.
    return (case.where, case.theirs, case.ours) == ("dhcp option 51", f"{43200:08x}", f"{3600:08x}")


@listed("setting")
def dhcp_without_gateway(case):
    # Guests need their address.
    subnets = subnets_of(case, case.subject, 4)
    return case.where.startswith("dhcp ") and case.theirs == ABSENT and any(
        not one["gateway_ip"] and one["enable_dhcp"] for one in subnets)


@listed("setting")
def dhcp_without_rule(case):
    # Guests need their address.
    ethertype = {"dhcp": "IPv4", "dhcp6": "IPv6"}.get(case.where.split()[0])
    rules = [rule for group in case.subject["security_groups"]
             for rule in case.cloud.all("security_group_rule", security_group_id=group, direction="egress", ethertype=ethertype)]
    return ethertype and case.theirs == ABSENT and case.subject["port_security_enabled"] and not any(
        not rule["protocol"] and not rule["remote_group_id"] and (rule["remote_ip_prefix"] or "/0").endswith("/0") for rule in rules)


@listed("setting")
def new_stateless_subnet(case):
    # The port has an address there.
    return case.where.startswith("dhcp6 option") and case.theirs == ABSENT and any(
        subnet["ipv6_address_mode"] == "dhcpv6-stateless" and subnet["created_at"] >= case.subject["created_at"]
        for subnet in subnets_of(case, case.subject, 6))


@listed("setting")
def boot_server(case):
    # Some clients read only option 150.
    servers = [option["opt_value"] for option in case.subject["extra_dhcp_opts"] if option["opt_name"] == "server-ip-address"]
    return (case.where, case.theirs) == ("dhcp option 150", ABSENT) and [case.ours] == [ip_address(one).packed.hex() for one in servers]


@listed("setting")
def dhcp_address(case):
    # DHCP can offer only one address.
    version = {"dhcp": 4, "dhcp6": 6}.get(case.where.split()[0])
    subnets = subnets_of(case, case.subject, version)
    if case.where.endswith("address"):
        return len(subnets) > 1 and case.ours in addresses_of(case.subject)
    return len({subnet["id"] for subnet in subnets}) > 1


@listed("setting")
def default_host_route(case):
    # A guest gets one default route.
    subnets = subnets_of(case, case.subject, 4)
    return case.where == "dhcp option 121" and any(
        case.theirs == case.ours + "00" + ip_address(subnet["gateway_ip"]).packed.hex() and route["destination"] == "0.0.0.0/0"
        for subnet in subnets if subnet["gateway_ip"] for route in subnet["host_routes"])


@listed("setting")
def advertised_resolver(case):
    # Guests without DHCPv6 need a resolver.
    servers = [server for subnet in case.cloud.all("subnet", network_id=case.subject["network_id"], ip_version=6)
               for server in subnet["dns_nameservers"] if server != "::"]
    return case.where == "advertisement option 25" and case.theirs == ABSENT and all(
        str(ip_address(bytes.fromhex(option[-32:]))) in servers for option in case.ours.split())


@listed("connection")
def snat_without_route(case):
    # No reply can reach another source.
    source, port = case.subject["source"], case.subject["port"]
    is_guest = any(source in addresses_of(one) for one in case.cloud.all("port"))
    is_answered = any(role == "reply" and receiver == port for role, receiver, *_ in case.theirs + case.ours)
    return not is_guest and not is_answered and ["request", OUTSIDE, source] in [arrival[:3] for arrival in case.ours]
