"""A small client of the provider, and the base of its test cases. $PROVIDER is the server's address.

With $OS_CACERT, it uses TLS and verifies the server.
"""

import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import unittest
import uuid

TLS = ssl.create_default_context(cafile=os.environ["OS_CACERT"]) if "OS_CACERT" in os.environ else None


def connect(address, port=9696, source="127.0.0.1"):
    connection = socket.create_connection((address, port), 60, (source, 0))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return TLS.wrap_socket(connection, server_hostname=address) if TLS else connection


def nbctl(*words):
    return subprocess.run(["ovn-nbctl", *words], capture_output=True, text=True, check=True).stdout.strip()


def all_rows():
    tables = ("Logical_Switch", "Logical_Switch_Port", "Logical_Router", "Logical_Router_Port", "Logical_Router_Static_Route",
              "NAT", "Port_Group", "ACL", "DHCP_Options", "HA_Chassis_Group")
    words = [word for table in tables for word in ("--", "--columns=_uuid", "list", table)]
    return set(re.findall(r"[0-9a-f-]{36}", nbctl(*words)))


def new_id():
    return str(uuid.uuid4())


def one_of(collection):
    return collection.replace("-", "_")[:-1]


class Client:
    def __init__(self, user=None, address=None):
        self.address = address or os.environ["PROVIDER"]
        self.token = ""
        self.headers = {}
        if user:
            status, body = self.log_in(user, os.environ["ADMIN_PASSWORD" if user == "admin" else "MEMBER_PASSWORD"])
            assert status == 201, body
            self.token = self.headers["X-Subject-Token"]
            self.project = body["token"]["project"]["id"]

    def send(self, method, path, body=None, port=9696, headers=None):
        """Returns the status and the parsed body. A body of bytes is sent as it is."""
        connection = http.client.HTTPConnection(self.address, port)
        connection.sock = connect(self.address, port)
        try:
            data = body if body is None or isinstance(body, bytes) else json.dumps(body)
            connection.request(method, path if path.startswith("/") else "/v2.0/" + path, data,
                               {"X-Auth-Token": self.token, **(headers or {})})
            response = connection.getresponse()
            self.headers = response.headers
            text = response.read()
            return response.status, json.loads(text) if text else None
        finally:
            connection.close()

    def log_in(self, user, password):
        identity = {"methods": ["password"], "password": {"user": {"name": user, "password": password}}}
        return self.send("POST", "/v3/auth/tokens", {"auth": {"identity": identity}}, 35357)

    def expect(self, wanted, method, path, body=None):
        status, answer = self.send(method, path, body)
        assert status == wanted, (method, path, body, status, answer)
        return answer

    def create(self, collection, **attributes):
        return self.expect(201, "POST", collection, {one_of(collection): attributes})[one_of(collection)]

    def update(self, collection, thing, **attributes):
        return self.expect(200, "PUT", f"{collection}/{thing['id']}", {one_of(collection): attributes})[one_of(collection)]

    def show(self, collection, thing):
        return self.expect(200, "GET", f"{collection}/{thing['id']}")[one_of(collection)]

    def delete(self, collection, thing):
        self.expect(204, "DELETE", f"{collection}/{thing['id']}")

    def list(self, collection, query=""):
        return self.expect(200, "GET", f"{collection}?{query}")[collection.replace("-", "_")]

    def subnet(self, cidr="10.0.0.0/24", network=None, **attributes):
        network = network or self.create("networks", name="net")
        return self.create("subnets", network_id=network["id"], cidr=cidr, ip_version=6 if ":" in cidr else 4, **attributes)

    def port(self, subnet, **attributes):
        return self.create("ports", network_id=subnet["network_id"], **attributes)

    def attach(self, router, **interface):
        return self.expect(200, "PUT", f"routers/{router['id']}/add_router_interface", interface)


class Case(unittest.TestCase):
    user = "admin"

    def setUp(self):
        self.api = Client(self.user)

    def refused(self, status, words, method, path, body=None, api=None):
        """The request fails with these words, and no row comes or goes."""
        before = all_rows()
        answer = (api or self.api).expect(status, method, path, body)
        self.assertIn(words, json.dumps(answer))
        self.assertEqual(all_rows(), before)

    def not_created(self, status, words, collection, api=None, **attributes):
        self.refused(status, words, "POST", collection, {one_of(collection): attributes}, api)
