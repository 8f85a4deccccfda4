"""HTTP itself. For Connections, the limits are 3 s, a body of 2,000 bytes, and 20 connections from an address."""

import contextlib
import http.client
import json
import os
import signal
import ssl

from client import Case, connect


class RawCase(Case):
    def connect(self, source="127.0.0.1"):
        connection = connect(self.api.address, source=source)
        connection.settimeout(30)
        self.addCleanup(connection.close)
        return connection

    def head(self, more):
        return f"POST /v2.0/networks HTTP/1.1\r\nHost: a\r\nX-Auth-Token: {self.api.token}\r\n{more}\r\n\r\n".encode()

    def exchange(self, data):
        connection = self.connect()
        connection.sendall(data)
        return connection.makefile("rb").read()


class Connections(RawCase):
    def test_chunked_and_pipelined_requests_share_a_connection(self):
        chunked = self.head("Transfer-Encoding: chunked") + b'5\r\n{"net\r\n9\r\nwork":{}}\r\n0\r\n\r\n'
        answer = self.exchange(chunked + b"HEAD /healthz HTTP/1.1\r\nHost: a\r\n\r\n\r\nGET /metrics HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
        self.assertRegex(answer, rb'(?s)^HTTP/1.1 201 .*HTTP/1.1 200 [^{]*\r\n\r\nHTTP/1.1 200 .*responses_total\{code="201"\}')

    def test_limits_are_refused_with_their_status(self):
        for data, status in ((self.head("Content-Length: 2001"), b"413"), (self.head("Transfer-Encoding: chunked") + b"fff\r\n" + b"x" * 4095, b"413"),
                             (self.head("Long: " + "x" * 17000), b"431"), (b"\x16\x03\x01 nonsense\r\n\r\n", b"400")):
            self.assertEqual(self.exchange(data)[9:12], status)

    def test_a_slow_client_is_disconnected(self):
        self.assertEqual(self.exchange(self.head("Content-Length: 9") + b"{"), b"")

    def test_what_the_rfcs_require(self):
        for request, pattern in (
            ("GET https://b.example:1/ HTTP/1.1\r\nHost: a", r"200 .*Date: \w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT.*//b.example:9696/v2.0/"),
            ("\r\nGET / HTTP/1.0", "200 .*//localhost:9696"),
            ("GET / HTTP/1.1", "400 .*Host"),
            ("GET / HTTP/1.1\r\nHost: a\r\nHost: b", "400 .*Host"),
            ("GET / HTTP/1.1\r\nHost: a/b", "400 .*Host"),
            ("GET healthz HTTP/1.1\r\nHost: a", "400 .*target"),
            ("POST /v2.0/networks HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip", "400 .*Transfer-Encoding"),
            ("GET /v2.0/ports HTTP/1.1\r\nHost: a", '401 .*WWW-Authenticate: Keystone uri="https?://a:35357"'),
            ("OPTIONS /healthz HTTP/1.1\r\nHost: a", "405 .*Allow: GET, HEAD\r"),
            (f"PUT /v2.0/ports HTTP/1.1\r\nHost: a\r\nX-Auth-Token: {self.api.token}", "405 .*Allow: GET, HEAD, POST\r"),
        ):
            self.assertRegex(self.exchange(f"{request}\r\nConnection: close\r\n\r\n".encode()).decode(), "(?s)^HTTP/1.1 " + pattern)

    def test_a_client_that_never_closes_a_connection_is_served(self):
        for _ in range(50):
            connection = self.connect("127.0.0.8")
            connection.sendall(b"GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n")
            self.assertIn(b" 200 ", connection.recv(1000))

    def test_one_address_cannot_take_all_connections(self):
        for _ in range(20):
            busy = self.connect("127.0.0.9")
            busy.sendall(self.head("Content-Length: 14\r\nExpect: 100-continue"))
            self.assertIn(b"100 Continue", busy.recv(100))
        self.api.expect(200, "GET", "/healthz")
        # The server resets the connection if data has arrived, and closes it otherwise. Python versions differ in the
        # exception for a close during the handshake.
        with contextlib.suppress(ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
            refused = self.connect("127.0.0.9")
            refused.sendall(b"GET /healthz HTTP/1.1\r\n\r\n")
            self.assertEqual(refused.recv(100), b"")
        self.assertIn(b"\nkiln_provider_refused_connections_total 1\n", self.exchange(b"GET /metrics HTTP/1.0\r\n\r\n"))


class LargeBodies(RawCase):
    def test_the_description_of_the_api(self):
        self.assertIn("/v2.0/ports", self.api.expect(200, "GET", "/openapi.json")["paths"])

    def test_lists_of_every_size_on_one_connection(self):
        network = self.api.subnet("10.0.0.0/20")["network_id"]
        self.api.expect(201, "POST", "ports", {"ports": [{"network_id": network, "description": "x" * 200}] * 500})
        connection = http.client.HTTPConnection(self.api.address, 9696)
        connection.sock = self.connect()
        for count in (*range(1, 80), 500, 1):
            connection.request("GET", f"/v2.0/ports?limit={count}", headers={"X-Auth-Token": self.api.token})
            self.assertEqual(len(json.load(connection.getresponse())["ports"]), count)


class Drain(RawCase):
    def test_sigterm_lets_a_request_finish(self):
        busy, idle = self.connect(), self.connect()
        busy.sendall(self.head("Content-Length: 14\r\nExpect: 100-continue"))
        self.assertIn(b"100 Continue", busy.recv(100))
        os.kill(int(os.environ["PROVIDER_PID"]), signal.SIGTERM)
        self.assertEqual(idle.recv(100), b"")
        busy.sendall(b'{"network":{}}')
        self.assertRegex(busy.makefile("rb").read(), rb"(?s)^HTTP/1.1 201 .*Connection: close")
