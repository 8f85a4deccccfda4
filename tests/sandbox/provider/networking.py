"""The Networking API. The first class has a case for each known defect of oVirt's provider."""

import concurrent.futures
import json
import os
import subprocess

import jsonschema
from client import Case, Client, all_rows, connect, nbctl, new_id

PHYSICAL = {"provider:network_type": "vlan", "provider:physical_network": "public"}


def ip_of(port):
    return port["fixed_ips"][0]["ip_address"]


class KnownDefects(Case):
    def match_of(self, **attributes):
        group = self.api.create("security-groups")
        rule = self.api.create("security-group-rules", security_group_id=group["id"], direction="ingress", **attributes)
        return rule, nbctl("get", "ACL", rule["id"], "match")

    def external(self, cidr):
        return self.api.subnet(cidr, self.api.create("networks", **{"router:external": True}))

    def test_01_a_new_name_keeps_the_localnet_port(self):
        network = self.api.create("networks", **PHYSICAL, **{"provider:segmentation_id": "7"})
        self.assertEqual(self.api.update("networks", network, name="x")["provider:segmentation_id"], 7)
        self.assertEqual(nbctl("get", "Logical_Switch_Port", "localnet-" + network["id"], "tag_request"), "7")

    def test_02_an_update_keeps_the_fixed_ip(self):
        port = self.api.port(self.api.subnet(), fixed_ips=[{"ip_address": "10.0.0.9"}])
        self.assertEqual(ip_of(self.api.update("ports", port, **{"binding:host_id": "h2"})), "10.0.0.9")
        self.assertIn("10.0.0.9", nbctl("lsp-get-addresses", port["id"]))

    def test_03_a_new_name_keeps_a_router_disabled(self):
        router = self.api.update("routers", self.api.create("routers", admin_state_up=False), name="x")
        self.assertEqual(nbctl("get", "Logical_Router", router["id"], "enabled"), "false")

    def test_04_a_port_can_be_disabled(self):
        port = self.api.port(self.api.subnet(), admin_state_up=False)
        self.assertEqual(nbctl("lsp-get-enabled", port["id"]), "disabled")
        self.api.update("ports", port, admin_state_up=True)
        self.assertEqual(nbctl("lsp-get-enabled", port["id"]), "enabled")

    def test_05_empty_and_null_clear_a_value(self):
        subnet = self.api.update("subnets", self.api.subnet(dns_nameservers=["192.0.2.53"]), dns_nameservers=[], gateway_ip=None)
        self.assertNotRegex(nbctl("get", "DHCP_Options", subnet["id"], "options"), "dns_server|router")
        self.assertEqual(self.api.update("ports", self.api.port(subnet, device_id="d"), device_id="")["device_id"], "")
        outside = self.external("198.51.100.0/24")
        for nothing in ({}, None):
            router = self.api.create("routers", external_gateway_info={"network_id": outside["network_id"]})
            self.assertIsNone(self.api.update("routers", router, external_gateway_info=nothing)["external_gateway_info"])
            self.assertEqual(nbctl("lrp-list", router["id"]), "")

    def test_06_a_group_is_updated_without_its_name(self):
        self.assertEqual(self.api.update("security-groups", self.api.create("security-groups", name="a"), description="b")["name"], "a")

    def test_07_a_refused_port_leaves_no_row(self):
        network = self.api.subnet()["network_id"]
        self.not_created(400, "fixed_ips", "ports", network_id=network, fixed_ips=[{"ip_address": "10.9.9.9"}])
        self.not_created(404, "Security group", "ports", network_id=network, security_groups=[new_id()])
        self.refused(400, "mac_address", "POST", "ports", {"ports": [{"network_id": network}, {"network_id": network, "mac_address": "x"}]})

    def test_08_a_bad_mtu_is_not_stored(self):
        self.not_created(400, "mtu", "networks", mtu="abc")

    def test_09_an_interface_is_removed_by_its_subnet(self):
        router, subnet = self.api.create("routers"), self.api.subnet()
        added = self.api.attach(router, subnet_id=subnet["id"])
        self.assertEqual(self.api.expect(200, "PUT", f"routers/{router['id']}/remove_router_interface", {"subnet_id": subnet["id"]}), added)

    def test_10_a_bad_route_leaves_no_router(self):
        self.not_created(400, "nexthop", "routers", routes=[{"destination": "10.0.0.0/8", "nexthop": "x"}])

    def test_11_unmanaged_and_malformed_rows_break_no_list(self):
        nbctl("pg-add", "plain")
        subnet = self.api.subnet()
        records = ("{", "[]", '{"format":2}', '{"format":1,"id":"ID","network_id":7,"fixed_ips":[null]}')
        for record in records:
            port = self.api.port(subnet)
            nbctl("set", "Logical_Switch_Port", port["id"], "external_ids:kiln-api=" + json.dumps(record.replace("ID", port["id"])))
        nbctl("create", "DHCP_Options", "cidr=x", "external_ids:ovirt_network_id=y")
        good = self.api.port(subnet)
        self.assertEqual(self.api.list("ports", "network_id=" + subnet["network_id"]), [self.api.show("ports", good)])
        self.assertEqual(ip_of(good), "10.0.0.6")
        for collection in ("security-groups", "subnets"):
            self.assertNotIn("plain", [one["name"] for one in self.api.list(collection)])

    def test_12_a_deleted_group_takes_the_rules_that_name_it(self):
        remote = self.api.create("security-groups")
        rule, _ = self.match_of(remote_group_id=remote["id"])
        self.api.delete("security-groups", remote)
        self.assertNotIn(rule["id"], all_rows())

    def test_13_a_bad_vlan_is_refused(self):
        for vlan in ("x", 4096, None):
            self.not_created(400, "segmentation_id", "networks", **PHYSICAL, **{"provider:segmentation_id": vlan})

    def test_14_icmp_type_and_code_0_are_kept(self):
        rule, match = self.match_of(protocol="icmp", port_range_min=0, port_range_max=0, description="d")
        self.assertIn("icmp4.type == 0 && icmp4.code == 0", match)
        self.assertEqual((rule["port_range_min"], rule["description"]), (0, "d"))

    def test_15_a_protocol_may_be_a_number(self):
        self.assertIn("ip.proto == 47", self.match_of(protocol=47)[1])

    def test_16_stateless_dhcpv6_works(self):
        subnet = self.api.subnet("fd00::/64", ipv6_address_mode="dhcpv6-stateless")
        self.assertEqual(nbctl("get", "DHCP_Options", subnet["id"], "options:dhcpv6_stateless"), '"true"')
        self.not_created(400, "automatic", "ports", network_id=subnet["network_id"], fixed_ips=[{"ip_address": "fd00::9"}])

    def test_17_an_unknown_ethertype_is_refused(self):
        group = self.api.create("security-groups")["id"]
        self.not_created(400, "ethertype", "security-group-rules", security_group_id=group, direction="ingress", ethertype="ip4")

    def test_18_a_port_without_groups_is_closed(self):
        port = self.api.port(self.api.subnet(), security_groups=[])
        self.assertEqual(nbctl("--bare", "--columns=name", "find", "Port_Group", "ports{>=}" + port["id"]), "kiln_api_closed")

    def test_19_rows_of_others_are_not_deleted(self):
        name = new_id()
        nbctl("ls-add", "theirs", "--", "lsp-add", "theirs", name)
        self.refused(404, "Port", "DELETE", "ports/" + name)
        self.refused(404, "Network", "DELETE", "networks/theirs")
        self.refused(409, "another program", "DELETE", "networks/" + nbctl("get", "Logical_Switch", "theirs", "_uuid"))

    def test_20_a_prefix_is_normalised(self):
        self.assertIn("ip4.src == 10.1.0.0/16", self.match_of(remote_ip_prefix="10.1.2.3/16")[1])
        group = self.api.create("security-groups")["id"]
        self.not_created(400, "remote_ip_prefix", "security-group-rules", security_group_id=group, direction="egress", remote_ip_prefix="10.0.0.0/8 || 1")

    def test_21_impossible_addresses_are_refused(self):
        subnet, router = self.api.subnet(), self.api.create("routers")
        network = subnet["network_id"]
        self.api.attach(router, subnet_id=subnet["id"])
        self.not_created(400, "not a valid IP", "ports", network_id=network, fixed_ips=[{"ip_address": "10.0.0.255"}])
        self.not_created(409, "IpAddressInUse", "ports", network_id=network, fixed_ips=[{"ip_address": "10.0.0.1"}])
        self.not_created(409, "MacAddressInUse", "ports", network_id=network, mac_address=self.api.port(subnet)["mac_address"])
        self.not_created(400, "gateway_ip", "subnets", network_id=network, cidr="10.1.0.0/24", ip_version=4, gateway_ip="10.1.0.255")
        self.not_created(400, "<=", "security-group-rules", security_group_id=new_id(), direction="egress", protocol="tcp", port_range_min=2, port_range_max=1)

    # 22 and 33 are in identity.py and provider_identity.bats.

    def test_23_missing_and_wrong_parts_are_named(self):
        network = self.api.create("networks")["id"]
        self.not_created(400, "cidr", "subnets", network_id=network, ip_version=4)
        self.not_created(400, "cidr", "subnets", network_id=network, ip_version=4, cidr="10/8")
        self.not_created(400, "network_id", "subnets", cidr="10.0.0.0/8", ip_version=4)
        self.not_created(400, "direction", "security-group-rules", security_group_id=new_id(), direction="up")
        self.not_created(404, "Network", "ports", network_id=new_id())
        for body in ({"router": None}, {"router": []}, [], b"", b"[" * 100_000):
            self.refused(400, "BadRequest", "POST", "routers", body)

    def test_24_the_subnet_of_an_interface_stays(self):
        subnet, router = self.api.subnet(), self.api.create("routers")
        self.api.attach(router, port_id=self.api.port(subnet)["id"])
        self.refused(409, "SubnetInUse", "DELETE", "subnets/" + subnet["id"])

    def test_25_routes_leave_the_default_route_and_each_other_alone(self):
        router = self.api.create("routers", external_gateway_info={"network_id": self.external("203.0.113.0/24")["network_id"]})
        self.api.update("routers", router, routes=[{"destination": "10.9.0.0/16", "nexthop": f"203.0.113.{n}"} for n in (8, 9)])
        self.assertEqual(nbctl("lr-route-list", router["id"]).count("10.9.0.0/16"), 2)
        self.api.update("routers", router, routes=[])
        self.assertRegex(nbctl("lr-route-list", router["id"]), r"0.0.0.0/0 +203.0.113.1 ")

    def test_26_the_router_of_another_is_listed_and_kept(self):
        nbctl("lr-add", "theirs", "--", "lrp-add", "theirs", "p", "02:00:00:00:00:01", "10.7.0.1/24")
        self.assertEqual(len(self.api.list("routers", "name=theirs")), 1)
        router = nbctl("get", "Logical_Router", "theirs", "_uuid")
        self.refused(409, "another program", "PUT", f"routers/{router}/add_router_interface", {"subnet_id": self.api.subnet()["id"]})

    def test_27_a_name_is_not_null(self):
        self.not_created(400, "name", "networks", name=None)

    def test_28_fields_selects_attributes(self):
        self.api.create("networks", name="f")
        self.assertEqual(self.api.list("networks", "name=f&fields=name&fields=mtu"), [{"name": "f", "mtu": 1400}])

    def test_29_a_subnet_has_host_routes_and_real_pools(self):
        subnet = self.api.subnet()
        self.assertEqual((subnet["host_routes"], subnet["allocation_pools"]), ([], [{"start": "10.0.0.2", "end": "10.0.0.254"}]))

    def test_30_the_status_of_a_port_follows_its_binding(self):
        port = self.api.port(self.api.subnet())
        self.assertEqual(port["status"], "DOWN")
        plug(port)
        self.api.create("networks")  # a write brings the replica up to date
        self.assertEqual(self.api.show("ports", port)["status"], "ACTIVE")

    def test_31_numbers_are_filtered(self):
        network = self.api.subnet("fd31::/64")["network_id"]
        self.assertEqual([len(self.api.list("subnets", f"network_id={network}&ip_version={n}")) for n in (4, 6)], [0, 1])

    def test_32_a_new_port_has_its_address(self):
        self.assertEqual(ip_of(self.api.port(self.api.subnet())), "10.0.0.2")

    def test_34_an_idle_connection_blocks_nobody(self):
        with connect(self.api.address) as idle:
            idle.sendall(b"GET /v2.0/networks HT")
            self.api.create("networks")


def plug(port):
    subprocess.run(["ovs-vsctl", "add-port", "br-int", port["id"][:8], "--", "set", "Interface", port["id"][:8], "type=dummy",
                    "external_ids:iface-id=" + port["id"]], check=True)
    nbctl("--timeout=60", "wait-until", "Logical_Switch_Port", port["id"], "up=true")


def small_cloud(api):
    outside = api.subnet("192.0.2.0/24", api.create("networks", **{"router:external": True, "provider:segmentation_id": 9}, **PHYSICAL))
    subnet = api.subnet()
    api.subnet("fd00:1::/64", {"id": subnet["network_id"]}, ipv6_ra_mode="slaac")
    router = api.create("routers", external_gateway_info={"network_id": outside["network_id"]})
    api.attach(router, subnet_id=subnet["id"])
    port = api.port(subnet, extra_dhcp_opts=[{"opt_name": "mtu", "opt_value": "1300"}])
    api.port(subnet, security_groups=[])
    api.create("floatingips", floating_network_id=outside["network_id"], port_id=port["id"])
    return outside, subnet, router, port


class Projects(Case):
    user = "alice"

    def test_a_project_neither_sees_nor_uses_the_objects_of_another(self):
        subnet, group, router = self.api.subnet(), self.api.create("security-groups"), self.api.create("routers")
        port, bob = self.api.port(subnet), Client("bob")
        for collection, thing in (("subnets", subnet), ("ports", port), ("routers", router), ("security-groups", group)):
            self.assertEqual(bob.list(collection, "id=" + thing["id"]), [])
            for method in ("GET", "DELETE"):
                self.refused(404, "could not be found", method, f"{collection}/{thing['id']}", api=bob)
        own = bob.subnet()
        self.not_created(404, "Network", "ports", bob, network_id=subnet["network_id"])
        self.not_created(404, "Security group", "ports", bob, network_id=own["network_id"], security_groups=[group["id"]])
        self.not_created(400, "router API", "ports", bob, network_id=own["network_id"], device_id=router["id"], device_owner="network:router_interface")
        self.refused(404, "Subnet", "PUT", f"routers/{bob.create('routers')['id']}/add_router_interface", {"subnet_id": subnet["id"]}, bob)
        self.not_created(400, "another project", "networks", bob, project_id=self.api.project)

    def test_a_guest_on_a_shared_network_cannot_take_other_addresses(self):
        admin = Client("admin")
        network = admin.subnet(network=admin.create("networks", shared=True))["network_id"]
        for attributes in ({"mac_address": "02:00:00:00:00:07"}, {"fixed_ips": [{"ip_address": "10.0.0.1"}]}, {"port_security_enabled": False},
                           {"allowed_address_pairs": [{"ip_address": "0.0.0.0/0"}]}):
            self.not_created(403, "Only the owner", "ports", network_id=network, **attributes)
        unnumbered = self.api.create("ports", network_id=network, fixed_ips=[])
        mac = unnumbered["mac_address"]
        plug(unnumbered)
        self.assertEqual(nbctl("lsp-get-port-security", unnumbered["id"]), mac + " 0.0.0.0")
        claim = f'inport == "{unnumbered["id"]}" && eth.src == {mac} && eth.dst == ff:ff:ff:ff:ff:ff && arp.op == 2 && arp.sha == {mac} && arp.spa == 10.0.0.1'
        victim = self.api.create("ports", network_id=network)
        nbctl("--wait=sb", "sync")
        self.assertNotIn(victim["id"][:6], subprocess.run(["ovn-trace", "--minimal", claim], capture_output=True, text=True, check=True).stdout)
        self.refused(403, "another project", "DELETE", "networks/" + network)
        self.refused(409, "shared", "PUT", "networks/" + network, {"network": {"shared": False}}, admin)

    def test_a_gateway_takes_one_public_address(self):
        admin = Client("admin")
        outside = admin.subnet("198.51.100.0/24", admin.create("networks", **{"router:external": True}))
        info = {"network_id": outside["network_id"], "external_fixed_ips": [{"subnet_id": outside["id"]}] * 2}
        self.not_created(403, "several IPv4 addresses", "routers", external_gateway_info=info)

    def test_roles(self):
        for attributes in ({"shared": True}, {"router:external": True}, PHYSICAL):
            self.not_created(403, "Only an admin", "networks", **attributes)
        self.not_created(400, "physnets", "networks", Client("admin"), **{"provider:network_type": "flat", "provider:physical_network": "management"})
        network, reader = self.api.create("networks"), Client("rita")
        self.assertEqual(reader.show("networks", network), network)
        self.refused(403, "reader", "DELETE", "networks/" + network["id"], api=reader)
        self.refused(403, "Only an admin", "PUT", "quotas/" + self.api.project, {"quota": {"port": -1}})

    def test_a_bulk_request_counts_against_the_quota(self):
        used = len(self.api.list("routers"))
        Client("admin").expect(200, "PUT", "quotas/" + self.api.project, {"quota": {"router": used + 1}})
        self.addCleanup(Client("admin").expect, 204, "DELETE", "quotas/" + self.api.project)
        self.refused(409, "Quota exceeded", "POST", "routers", {"routers": [{}, {}]})
        self.api.create("routers")

    def test_concurrent_ports_keep_to_the_quota_and_get_their_own_addresses(self):
        subnet = self.api.subnet()
        self.api.port(subnet)
        Client("admin").expect(200, "PUT", "quotas/" + self.api.project, {"quota": {"port": len(self.api.list("ports")) + 100}})
        self.addCleanup(Client("admin").expect, 204, "DELETE", "quotas/" + self.api.project)
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            answers = list(pool.map(lambda _: self.api.send("POST", "ports", {"port": {"network_id": subnet["network_id"]}}), range(130)))
        self.assertEqual(sorted(status for status, _ in answers), [201] * 100 + [409] * 30)
        self.assertEqual({ip_of(body["port"]) for status, body in answers if status == 201}, {f"10.0.0.{n}" for n in range(3, 103)})

    def test_each_view_of_a_port_is_the_same_and_hides_the_binding_from_members(self):
        port = self.api.port(self.api.subnet(), name="viewed")
        for api in (self.api, Client("admin")):
            shown = api.show("ports", port)
            self.assertEqual("binding:host_id" in shown, api is not self.api)
            self.assertEqual({key: shown[key] for key in port}, port)
            self.assertEqual(api.list("ports", "name=viewed"), [shown])
            self.assertIn(shown, api.list("ports"))


class Lists(Case):
    user = "bob"

    def test_pages_cover_each_order_in_both_directions(self):
        made = self.api.expect(201, "POST", "networks", {"networks": [{"name": f"n{n % 3}", "description": "paged"} for n in range(7)]})["networks"]
        for order in ("", "&sort_key=name&sort_dir=desc"):
            whole = self.api.list("networks", "description=paged" + order)
            self.assertCountEqual(whole, made)
            pages, path = [], f"networks?description=paged&limit=3{order}"
            while path:
                body = self.api.expect(200, "GET", path)
                pages += body["networks"]
                path = next((link["href"].split(":9696")[1] for link in body.get("networks_links", []) if link["rel"] == "next"), None)
            self.assertEqual(pages, whole)
            self.assertEqual(self.api.list("networks", f"description=paged&limit=2&page_reverse=true&marker={whole[5]['id']}{order}"), whole[3:5])
        self.assertEqual([one["name"] for one in whole], ["n2", "n2", "n1", "n1", "n0", "n0", "n0"])

    def test_the_first_list_has_the_default_group(self):
        self.assertEqual([one["name"] for one in Client("admin").list("security-groups", "project_id=" + Client("admin").project)], ["default"])

    def test_tags_filter(self):
        for name, tags in (("ab", ["a", "b"]), ("a", ["a"]), ("none", [])):
            self.api.create("routers", name=name, tags=tags, description="tagged")
        for query, names in (("tags=a,b", ["ab"]), ("tags-any=a,b", ["a", "ab"]), ("not-tags=a,b", ["a", "none"]), ("not-tags-any=a,b", ["none"])):
            self.assertEqual([one["name"] for one in self.api.list("routers", "description=tagged&sort_key=name&" + query)], names)
        self.refused(400, "nmae", "GET", "routers?nmae=a")


class Rows(Case):
    def test_text_stays_text(self):
        odd = '"} || 1; drop; /* \\ \u00e9\n'
        subnet = self.api.subnet(network=self.api.create("networks", name=odd))
        group = self.api.create("security-groups", name=odd)
        options = [{"opt_name": "bootfile-name", "opt_value": odd[:-3]}, {"opt_name": "dns-server", "opt_value": odd}]
        plug(self.api.port(subnet, name=odd, security_groups=[group["id"]], extra_dhcp_opts=options,
                           allowed_address_pairs=[{"ip_address": "10.0.0.128/25", "mac_address": "02:00:00:00:00:09"}]))
        nbctl("--timeout=60", "--wait=hv", "sync")
        self.assertEqual(self.api.show("security-groups", group)["name"], odd)
        with open(os.environ["OVN_RUNDIR"] + "/ovn-controller.log") as log:
            self.assertNotIn("error parsing", log.read())

    def test_no_request_overfills_another_object(self):
        subnet = self.api.subnet()
        self.api.port(subnet, fixed_ips=[{"subnet_id": subnet["id"]}] * 32)
        self.not_created(400, "more than 32", "subnets", network_id=subnet["network_id"], cidr="fd00::/64", ip_version=6, ipv6_ra_mode="slaac")

    def test_an_interface_keeps_its_other_subnet(self):
        subnet, router = self.api.subnet(), self.api.create("routers")
        other = self.api.subnet("fd00::/64", {"id": subnet["network_id"]})
        port = self.api.port(subnet)
        self.api.attach(router, port_id=port["id"])
        self.api.expect(200, "PUT", f"routers/{router['id']}/remove_router_interface", {"subnet_id": subnet["id"]})
        self.assertEqual([fixed["subnet_id"] for fixed in self.api.show("ports", port)["fixed_ips"]], [other["id"]])

    def test_a_network_gets_dhcp_exceptions_with_its_first_secured_port(self):
        network = self.api.create("networks", **{"provider:segmentation_id": 77}, **PHYSICAL)
        served = self.api.subnet("10.8.0.0/24", network)
        self.api.subnet("10.7.0.0/24", network, enable_dhcp=False)
        self.api.port(served, port_security_enabled=False)
        self.assertEqual(nbctl("acl-list", f"network-{network['id']}"), "")
        self.api.port(served)
        acls = nbctl("acl-list", f"network-{network['id']}")
        self.assertIn("ip4.src == 10.7.0.0/24 && udp.src == 67", acls)
        self.assertIn("ip4.dst == {10.7.0.0/24, 10.8.0.1, 255.255.255.255}", acls)

    def test_deleting_everything_leaves_no_row(self):
        self.api.list("security-groups")
        self.api.port(self.api.subnet(), security_groups=[])  # the group that closes it stays
        before = all_rows()
        outside, subnet, router, port = small_cloud(self.api)
        remove = ("PUT", f"routers/{router['id']}/remove_router_interface", {"subnet_id": subnet["id"]})
        self.refused(409, "Floating IP", *remove)
        self.api.delete("ports", port)
        self.api.expect(200, *remove)
        self.api.delete("ports", self.api.list("ports", "network_id=" + subnet["network_id"])[0])
        self.api.delete("routers", router)
        for each in (outside, subnet):
            self.api.delete("networks", {"id": each["network_id"]})
        self.assertEqual(all_rows(), before)

    def test_the_openapi_document_describes_the_responses(self):
        schemas = self.api.expect(200, "GET", "/openapi.json")["components"]["schemas"]
        subnet = self.api.subnet()
        for name, thing in (("subnet", subnet), ("port", self.api.port(subnet)), ("router", self.api.create("routers")), ("network", self.api.create("networks"))):
            jsonschema.validate(thing, schemas[name])
            self.assertEqual(set(thing), set(schemas[name]["properties"]))


class Declared(Case):
    """The configuration has the shared switch `web`, with the port `web1` and a pool of three addresses."""

    user = "alice"

    def test_ports_join_a_network_of_the_configuration(self):
        admin = Client("admin")
        (network,) = self.api.list("networks")
        (subnet,) = self.api.list("subnets")
        port = self.api.port(subnet, name="guest")
        self.assertEqual(ip_of(port), "10.0.1.101")
        self.assertNotEqual(nbctl("get", "Logical_Switch_Port", port["id"], "dhcpv4_options"), "[]")
        self.assertIn("{10.0.1.0/24, 255.255.255.255}", nbctl("acl-list", "web"))
        self.api.delete("ports", port)
        self.assertEqual(nbctl("acl-list", "web"), "")
        self.api.port(subnet, name="guest", fixed_ips=[{"subnet_id": subnet["id"]}])
        (declared,) = admin.list("ports", "name=web-web1")
        self.assertEqual(ip_of(declared), "10.0.1.100")
        for collection, thing in (("networks", network), ("subnets", subnet), ("ports", declared), ("routers", admin.list("routers")[0])):
            self.refused(409, "kiln configuration", "DELETE", f"{collection}/{thing['id']}", api=admin)
        self.not_created(409, "kiln configuration", "subnets", admin, network_id=network["id"], cidr="10.5.0.0/24", ip_version=4)


class HandedOver(Case):
    def test_the_api_shows_the_networks_and_no_longer_changes_them(self):
        networks = self.api.list("networks")
        self.assertEqual(len(networks), 2)
        self.refused(409, "kiln configuration", "PUT", "networks/" + networks[0]["id"], {"network": {}})
        subnet = self.api.subnet()
        self.api.port(subnet, security_groups=[])
        self.api.update("security-groups", {"id": self.api.port(subnet)["security_groups"][0]}, description="a new default group")
