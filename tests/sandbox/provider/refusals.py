"""Each kind of refusal has its status and a whole body. $COMPAT is the mode of the server, whose body limit is 2,000 bytes."""

import http
import os

from client import Case, Client, all_rows, new_id

IS_OVIRT = os.environ["COMPAT"] == "ovirt"


class Refusals(Case):
    def check(self, wanted, method, path, body=None, api=None, **options):
        with self.subTest(method=method, path=path, **options):
            status, answer = (api or self.api).send(method, path, body, **options)
            self.assertEqual(status, wanted, answer)
            if IS_OVIRT or "port" in options:
                title = "Content Too Large" if status == 413 else http.HTTPStatus(status).phrase
                self.assertEqual((answer["error"]["code"], answer["error"]["title"]), (status, title))
            else:
                self.assertTrue(answer["NeutronError"]["type"])

    def test_a_condition_that_fails(self):
        network = "networks/" + self.api.create("networks", name="n")["id"]
        before = all_rows()
        for condition in ("*", "revision_number=9"):
            self.check(412, "POST", "networks", {"network": {"name": "n"}}, headers={"If-Match": condition})
        stale = {"If-Match": "revision_number=9"}
        self.check(412, "PUT", network, {"network": {"name": "m"}}, headers=stale)
        self.check(412, "DELETE", network, headers=stale)
        self.check(412, "PUT", "quotas/" + self.api.project, {"quota": {"port": 1}}, headers=stale)
        self.check(412, "PUT", "unknown", {}, headers=stale)
        self.assertEqual(all_rows(), before)
        self.assertEqual(self.api.send("DELETE", network, headers={"If-Match": "revision_number=1"})[0], 204)

    def test_the_other_statuses(self):
        subnet = self.api.subnet()
        address = self.api.port(subnet)["fixed_ips"]
        self.check(400, "POST", "networks", b"{")
        self.check(403 if IS_OVIRT else 401, "GET", "networks", api=Client())
        self.check(403, "POST", "networks", {"network": {"name": "n"}}, api=Client("rita"))
        self.check(404, "GET", "networks/" + new_id())
        self.check(404, "GET", "unknown")
        self.check(405, "PUT", "ports", {})
        self.check(400 if IS_OVIRT else 409, "DELETE", "networks/" + subnet["network_id"])
        self.check(400 if IS_OVIRT else 409, "POST", "ports", {"port": {"network_id": subnet["network_id"], "fixed_ips": address}})
        self.check(413, "POST", "networks", headers={"Content-Length": "2001"})
        self.check(431, "GET", "networks", headers={"Long": "x" * 17000})
        login = {"auth": {"identity": {"methods": ["password"], "password": {"user": {"name": "bob", "password": "wrong"}}}}}
        for status in (401, 429):
            self.check(status, "POST", "/v3/auth/tokens", login, port=35357)
