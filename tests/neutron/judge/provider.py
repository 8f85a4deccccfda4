"""`kiln serve` on a sandbox of its own, with the same users as Neutron."""
import dataclasses
import json
import os
import subprocess
from pathlib import Path

from .api import PROJECTS, http_request
from .sandbox import Sandbox, wait_for

SETTINGS = """[cluster]
name = "judged"
[northbound]
remote = "{remote}"
[provider]
physnets = ["public"]
gateway-nodes = ["sandbox"]
"""
USER = '[provider.users.{name}]\nrole = "{role}"\npassword = {{ env = "PASSWORD" }}\n'
PASSWORD = "secret"
ROOT_TABLES = ("Logical_Switch", "Logical_Router", "Port_Group", "DHCP_Options", "DNS", "HA_Chassis_Group", "Load_Balancer")


class Provider:
    def __init__(self, directory, indirect_snat):
        subprocess.run([Path(__file__).parents[1] / "server/sandbox", directory], check=True, timeout=300)
        self.sandbox = Sandbox(directory)
        self.log = Path(directory) / "serve.log"
        self.server = None
        self.tokens, self.projects = {}, {}
        users = (USER.format(name=name, role="admin" if name == "admin" else "member") for name in PROJECTS)
        (Path(directory) / "provider.toml").write_text(
            SETTINGS.format(remote=self.sandbox.variables["OVN_NB_DB"]) + "indirect-snat = true\n" * indirect_snat + "".join(users))

    def start_empty(self):
        if self.server:
            self.server.kill()
            self.server.wait()
        self.sandbox.unplug_all()
        for table in ROOT_TABLES:
            deletion = json.dumps(["OVN_Northbound", {"op": "delete", "table": table, "where": []}])
            if '"error"' in (result := self.sandbox.run("ovsdb-client", "transact", self.sandbox.variables["OVN_NB_DB"], deletion)):
                raise RuntimeError(result)
        with self.log.open("w") as output:
            self.server = subprocess.Popen([os.environ["KILN"], "serve", "provider.toml"], cwd=self.sandbox.directory, stdout=output,
                                           stderr=output, env=os.environ | {"PASSWORD": PASSWORD})
        wait_for(lambda: "serving" in self.log.read_text() or self.server.poll() is not None, "kiln serve to start")
        if self.server.poll() is not None:
            raise RuntimeError(self.log.read_text())
        for name in PROJECTS:
            login = {"auth": {"passwordCredentials": {"username": name, "password": PASSWORD}}}
            token = http_request(35357, "POST", "/v2.0/tokens", login, {})[1]["access"]["token"]
            self.tokens[name], self.projects[name] = token["id"], token["tenant"]["id"]

    def ask(self, exchange):
        status, answer, _ = http_request(9696, exchange.method, "/v2.0/" + exchange.path, exchange.body,
                                         {"X-Auth-Token": self.tokens[exchange.caller]} | (exchange.headers or {}))
        return dataclasses.replace(exchange, status=status, answer=answer)
