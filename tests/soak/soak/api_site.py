"""A site on which `kiln serve` runs, with guests on ports of its API."""
import re
import shutil
import signal
from contextlib import ExitStack

from testbed import wait_for
from testbed.provider import Provider

from .guest_site import GuestSite
from .networks import API_SUBNET, EXTERNAL, SHARED

RELOAD = re.compile("^(reloaded the configuration|keeping the previous configuration)", re.MULTILINE)


class ApiSite(GuestSite):
    def __init__(self, network, release):
        self.server = ExitStack()
        super().__init__(network, release)

    def start_server(self):
        self.server.close()
        self.api = self.server.enter_context(Provider(self.bed))

    def close(self):
        self.server.close()
        super().close()

    def guest_ports(self, network):
        """Creates a port on the shared switch, and one with a floating IP behind a router of the API."""
        self.start_server()
        api, wanted = self.api, network.api
        shared, external = ({"network_id": next(each["id"] for each in self.list("networks") if each["name"] == name)}
                            for name in (SHARED, EXTERNAL))
        groups = [api.group({"ethertype": "IPv4"}, {"ethertype": "IPv6"})]
        on_shared = api.port(shared, wanted["shared-address"], security_groups=groups)
        inner = api.port(api.subnet(API_SUBNET, router=api.router(external, name="tenant")), security_groups=groups)
        api.create("floatingip", floating_network_id=external["network_id"], port_id=inner["id"],
                   floating_ip_address=wanted["floating-ip"])
        return [*super().guest_ports(network), ("api-shared", on_shared["id"], wanted["shared-node"]),
                ("api-inner", inner["id"], wanted["inner-node"])]

    def write(self, configuration):
        """Also waits until the server has acted on the file."""
        def reloads():
            return len(RELOAD.findall(self.api.log.read_text()))

        count, text = reloads(), self.bed.file.read_text()
        super().write(configuration)
        if self.bed.file.read_text() == text:
            return
        wait_for(lambda: reloads() > count, "the server to read the saved file")
        # It logs a reload before it writes rows, and starts the next one afterwards.
        self.api.server.send_signal(signal.SIGHUP)
        wait_for(lambda: reloads() > count + 1, "the server to finish its reload")

    def back_up(self):
        shutil.rmtree(self.bed.directory / "backup", ignore_errors=True)
        self.bed.kiln("backup", "--out", "backup")

    def restore(self):
        backup, = (self.bed.directory / "backup").iterdir()
        return self.bed.kiln("restore", str(backup), "--db", "nb", "--name", "soak").stdout

    def list(self, collection):
        return self.api.request("GET", collection)[collection]

    def view(self):
        """Returns what the API shows, by collection and id."""
        return {collection: {each["id"]: each for each in self.list(collection)}
                for collection in ("networks", "subnets", "ports")}

    def server_log(self):
        return self.api.log.read_text()
