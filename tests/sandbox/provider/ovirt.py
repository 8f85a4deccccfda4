"""The calls of oVirt's engine, and a database that oVirt's provider wrote."""

import os

from client import Case, Client, nbctl, new_id


class OvirtCase(Case):
    def setUp(self):
        self.api = Client()
        credentials = {"username": "admin", "password": os.environ["ADMIN_PASSWORD"]}
        status, body = self.api.send("POST", "/v2.0//tokens", {"auth": {"passwordCredentials": credentials, "tenantName": "oVirt"}}, 35357)
        self.assertEqual(status, 200)
        self.api.token = body["access"]["token"]["id"]


class Engine(OvirtCase):
    def test_the_life_of_a_network_and_a_virtual_nic(self):
        self.assertIn("versions", self.api.expect(200, "GET", "/v2.0/"))
        network = self.api.create("networks", name="n", admin_state_up=True, port_security_enabled=True, tenant_id="oVirt", unknown=1)
        self.assertEqual(network["mtu"], 1442)
        self.assertNotIn("provider:network_type", network)
        port = self.api.create("ports", network_id=network["id"], name="nic1", mac_address="56:6f:00:00:00:01", device_owner="oVirt",
                               device_id=new_id(), security_groups=None, admin_state_up=True, **{"binding:host_id": "host1"})
        subnet = self.api.subnet(network=network, name="s", enable_dhcp=True, gateway_ip=None, dns_nameservers=[])
        self.assertEqual(subnet["host_routes"], [])
        moved = self.api.update("ports", port, id=port["id"], security_groups=None, mac_address=port["mac_address"], **{"binding:host_id": "host2"})
        self.assertEqual((moved["security_groups"], len(moved["fixed_ips"])), (port["security_groups"], 1))
        self.assertEqual(nbctl("get", "Logical_Switch_Port", port["id"], "options:requested-chassis"), "host2")
        self.assertIn(moved, self.api.list("ports"))
        self.refused(400, '"title": "Bad Request"', "DELETE", "networks/" + network["id"])
        self.not_created(400, "more than one subnet", "subnets", network_id=network["id"], cidr="10.1.0.0/24", ip_version=4)
        for collection, thing in (("subnets", subnet), ("ports", port), ("networks", network)):
            self.api.delete(collection, thing)

    def test_status_codes(self):
        network = self.api.create("networks", name="n")["id"]
        self.not_created(500, "does not exist", "ports", network_id=network, security_groups=[new_id()])
        self.not_created(501, "enable_snat", "routers", external_gateway_info={"network_id": network})
        self.not_created(400, "name is a required", "networks")
        self.assertEqual(self.api.list("networks", "unknown=1"), [])
        self.assertEqual(Client().send("GET", "networks")[0], 403)


class ExistingRows(OvirtCase):
    def test_they_keep_their_ids_and_can_be_changed(self):
        port, link = new_id(), new_id()
        network = nbctl("create", "Logical_Switch", "name=ovirt-old-1", "external_ids:ovirt_network_name=old", "external_ids:mtu=1400",
                        "other_config:subnet=10.8.0.0/24")
        router = nbctl("create", "Logical_Router", "name=old", "enabled=true")
        subnet = nbctl("create", "DHCP_Options", "cidr=10.8.0.0/24", "external_ids:ovirt_network_id=" + network, "external_ids:ovirt_name=s",
                       "options:router=10.8.0.1", "options:dns_server=192.0.2.53")
        group = nbctl("create", "Port_Group", "name=ovirt_a", "external_ids:ovirt_sec_group_name=ssh")
        rule = nbctl("--id=@a", "create", "ACL", "direction=to-lport", "priority=1001", "action=allow-related", 'match="outport == @ovirt_a && ip4 && tcp"',
                     "external_ids={ovirt_port_group_id=ovirt_a, ovirt_ethertype=IPv4, ovirt_protocol=tcp, ovirt_min_port=22, ovirt_max_port=22}",
                     "--", "add", "Port_Group", group, "acls", "@a")
        nbctl("lsp-add", network, port, "--", "lsp-set-addresses", port, "56:6f:00:00:00:09 dynamic", "--", "lsp-set-port-security", port, "56:6f:00:00:00:09",
              "--", "set", "Logical_Switch_Port", port, f"external_ids={{ovirt_nic_name=nic1, ovirt_device_owner=oVirt, ovirt_security_groups={group}}}",
              "--", "lrp-add", router, "lrp" + link, "02:00:00:00:08:01", "10.8.0.1/24", "--", "lr-route-add", router, "10.9.0.0/16", "10.8.0.9",
              "--", "lsp-add", network, link, "--", "set", "Logical_Switch_Port", link, "type=router", "addresses=router",
              "options:router-port=lrp" + link, "external_ids:ovirt_nic_name=router_port")
        nbctl("--policy=src-ip", "lr-route-add", router, "10.6.0.0/16", "10.8.0.9")
        nbctl("--wait=sb", "sync")
        row = nbctl("get", "Logical_Switch_Port", port, "_uuid")

        self.assertEqual(self.api.show("networks", {"id": network})["subnets"], [subnet])
        self.assertEqual(self.api.show("subnets", {"id": subnet})["dns_nameservers"], ["192.0.2.53"])
        self.assertEqual(self.api.show("security-group-rules", {"id": rule})["port_range_min"], 22)
        self.assertEqual([one["id"] for one in self.api.list("ports", "device_id=" + router)], [link])
        self.assertEqual(nbctl("find", "Logical_Switch_Port", "name=" + port, "external_ids:kiln-owner!=x"), "")

        moved = self.api.update("ports", {"id": port}, **{"binding:host_id": "host2"})
        self.assertEqual((moved["id"], moved["security_groups"]), (port, [group]))
        self.assertEqual(moved["fixed_ips"], [{"subnet_id": subnet, "ip_address": "10.8.0.2"}])
        self.assertEqual(nbctl("get", "Logical_Switch_Port", port, "_uuid", "external_ids:ovirt_nic_name"), row + "\nnic1")
        self.assertEqual(self.api.show("ports", moved), moved)
        self.assertEqual(self.api.port({"network_id": network})["fixed_ips"][0]["ip_address"], "10.8.0.3")
        self.assertEqual(len(self.api.update("routers", {"id": router}, name="new")["routes"]), 1)
        self.assertEqual(nbctl("lr-route-list", router).count("10.9.0.0/16"), 1)
        self.assertIn("src-ip", nbctl("lr-route-list", router))
        nbctl("--policy=src-ip", "lr-route-del", router, "10.6.0.0/16")
        self.api.expect(200, "PUT", f"routers/{router}/remove_router_interface", {"subnet_id": subnet})
        for collection, thing in (("routers", router), ("ports", port), ("security-groups", group)):
            self.api.delete(collection, {"id": thing})
        self.assertEqual(nbctl("find", "Logical_Router_Port", "name=lrp" + link), "")
