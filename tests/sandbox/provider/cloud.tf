terraform {
  required_providers {
    openstack = { source = "example.test/local/openstack" }
  }
}

variable "public" { type = string }

resource "openstack_networking_network_v2" "web" {
  name = "web"
  tags = ["shop"]
}

resource "openstack_networking_subnet_v2" "web" {
  network_id      = openstack_networking_network_v2.web.id
  cidr            = "10.0.1.0/24"
  dns_nameservers = ["192.0.2.53"]
}

resource "openstack_networking_router_v2" "edge" {
  external_network_id = var.public
}

resource "openstack_networking_router_interface_v2" "web" {
  router_id = openstack_networking_router_v2.edge.id
  subnet_id = openstack_networking_subnet_v2.web.id
}

resource "openstack_networking_secgroup_v2" "web" {
  name = "web"
}

resource "openstack_networking_secgroup_rule_v2" "https" {
  security_group_id = openstack_networking_secgroup_v2.web.id
  direction         = "ingress"
  ethertype         = "IPv4"
  protocol          = "tcp"
  port_range_min    = 443
  port_range_max    = 443
}

resource "openstack_networking_port_v2" "web1" {
  network_id         = openstack_networking_network_v2.web.id
  security_group_ids = [openstack_networking_secgroup_v2.web.id]
  fixed_ip { subnet_id = openstack_networking_subnet_v2.web.id }
}

resource "openstack_networking_floatingip_v2" "web1" {
  pool       = "public"
  port_id    = openstack_networking_port_v2.web1.id
  depends_on = [openstack_networking_router_interface_v2.web]
}

output "floating_ip" { value = openstack_networking_floatingip_v2.web1.address }
