"""`kiln serve` on a testbed, and a client of it."""
import json
import ssl
import subprocess
import urllib.error
import urllib.request

from .testbed import KILN
from .waiting import wait_for

SETTINGS = """
[provider]
auth = "none"
certificate = "provider.pem"
private-key = "provider.key"
physnets = ["public"]
"""
PUBLIC = {"router:external": True, "provider:network_type": "flat", "provider:physical_network": "public"}


class Provider:
    """Serves the testbed's configuration, which must include SETTINGS, during a `with` block."""

    def __init__(self, bed):
        self.bed = bed
        self.log = bed.directory / "serve.log"

    def __enter__(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-subj", "/CN=provider", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "provider.key",
                        "-out", "provider.pem"], cwd=self.bed.directory, check=True, capture_output=True)
        with self.log.open("w") as output:
            self.server = subprocess.Popen([KILN, "serve"], cwd=self.bed.directory, stdout=output, stderr=output)
        wait_for(lambda: "serving" in self.log.read_text(), self.log.read_text)
        return self

    def __exit__(self, *_):
        self.server.kill()
        self.server.wait()

    def request(self, method, path, body=None):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"https://127.0.0.1:9696/v2.0/{path}", data, method=method)
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.bed.directory / "provider.pem"))
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request, timeout=60) as response:
                return json.loads(response.read() or "null")
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{method} {path}: {error.read()}") from None

    def create(self, kind, **attributes):
        return self.request("POST", f"{kind.replace('_', '-')}s", {kind: attributes})[kind]

    def show(self, kind, thing):
        return self.request("GET", f"{kind}s/{thing['id']}")[kind]

    def update(self, kind, thing, **attributes):
        """Also waits until the chassis forward by the new rows."""
        updated = self.request("PUT", f"{kind}s/{thing['id']}", {kind: attributes})[kind]
        self.bed.settle()
        return updated

    def subnet(self, cidr, network=None, router=None, **attributes):
        network = network or self.create("network", name="net")
        subnet = self.create("subnet", network_id=network["id"], cidr=cidr, ip_version=6 if ":" in cidr else 4, **attributes)
        if router:
            self.request("PUT", f"routers/{router['id']}/add_router_interface", {"subnet_id": subnet["id"]})
        return subnet

    def port(self, subnet, address=None, **attributes):
        fixed = {"fixed_ips": [{"ip_address": address}]} if address else {}
        return self.create("port", network_id=subnet["network_id"], **fixed, **attributes)

    def public_subnet(self):
        """Returns 203.0.113.0/24 on an external network, and gives the outside its gateway."""
        self.bed.outside.add_gateway("public", None, "203.0.113.1/24")
        return self.subnet("203.0.113.0/24", self.create("network", name="public", **PUBLIC), enable_dhcp=False)

    def router(self, outer, **attributes):
        return self.create("router", external_gateway_info={"network_id": outer["network_id"]}, **attributes)

    def group(self, *rules):
        """Returns the id of a security group with these ingress rules."""
        group = self.create("security_group", name="group")["id"]
        for rule in rules:
            self.create("security_group_rule", security_group_id=group, direction="ingress", **rule)
        return group
