"""Tokens. $OTHER_PROVIDER is a second server of the same database, whose tokens last two seconds."""

import concurrent.futures
import os
import time

from client import Case, Client


class Tokens(Case):
    user = "alice"

    def test_a_token_works_on_each_server_until_it_is_revoked(self):
        other = Client(address=os.environ["OTHER_PROVIDER"])
        other.token = self.api.token
        network = self.api.create("networks")
        self.assertEqual(other.show("networks", network), network)
        subject = {"X-Subject-Token": self.api.token}
        self.assertEqual(Client("bob").send("DELETE", "/v3/auth/tokens", None, 35357, subject)[0], 403)
        self.assertEqual(self.api.send("GET", "/v3/auth/tokens", None, 35357, subject)[0], 200)
        self.assertEqual(other.send("DELETE", "/v3/auth/tokens", None, 35357, subject)[0], 204)
        for client in (other, self.api):
            client.expect(401, "POST", "networks", {"network": {}})

    def test_a_read_on_one_server_shows_the_writes_on_the_other(self):
        other = Client(address=os.environ["OTHER_PROVIDER"])
        other.token = self.api.token
        network = self.api.create("networks")
        for number in range(200):
            self.api.update("networks", network, name=str(number))
            shown = other.list("networks", "id=" + network["id"])[0] if number % 4 == 3 else other.show("networks", network)
            self.assertEqual(shown["name"], str(number))

    def test_a_slow_request_gets_its_turn_beside_a_busy_server(self):
        other = Client(address=os.environ["OTHER_PROVIDER"])
        other.token = self.api.token
        network, group = other.create("networks"), self.api.create("security-groups")
        rules = [{"security_group_id": group["id"], "direction": "ingress", "protocol": "tcp", "port_range_min": n, "port_range_max": n} for n in range(1, 501)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            slow = pool.submit(self.api.send, "POST", "security-group-rules", {"security_group_rules": rules})
            while not slow.done():
                other.update("networks", network, name="busy")
        self.assertEqual(slow.result()[0], 201)
        self.refused(409, "already exists", "POST", "security-group-rules", {"security_group_rules": rules[:1]})

    def test_a_token_expires(self):
        brief = Client("bob", os.environ["OTHER_PROVIDER"])
        time.sleep(2)
        brief.expect(401, "GET", "networks")

    def test_a_changed_token_is_refused(self):
        parts = self.api.token.split(".")
        for position, value in ((1, Client("admin").token.split(".")[1]), (4, "9999999999"), (5, "")):
            self.api.token = ".".join([*parts[:position], value, *parts[position + 1:]])
            self.api.expect(401, "GET", "networks")

    def test_a_dashboard_finds_the_projects_of_its_user(self):
        token = self.api.log_in("alice", os.environ["MEMBER_PASSWORD"])[1]["token"]
        for user, status in (("alice", 200), ("admin", 200), ("bob", 403)):
            answer = Client(user).send("GET", f"/v3/users/{token['user']['id']}/projects", None, 35357)
            self.assertEqual((answer[0], [one["name"] for one in answer[1].get("projects", [])]), (status, ["alice"] * (status == 200)))

    def test_another_project_is_refused(self):
        auth = {"identity": {"methods": ["token"], "token": {"id": self.api.token}}}
        for project, status in (("alice", 201), ("admin", 401)):
            self.assertEqual(self.api.send("POST", "/v3/auth/tokens", {"auth": {**auth, "scope": {"project": {"name": project}}}}, 35357)[0], status)


class Guessing(Case):
    def test_failed_logins_are_limited(self):
        # The count starts again each minute, which may happen once in between.
        statuses = [self.api.log_in("rita", "guess")[0] for _ in range(21)]
        self.assertEqual(set(statuses), {401, 429})
        self.assertLessEqual(statuses.count(401), 20)
        self.assertEqual(self.api.log_in("\x9b", "guess")[0], 401)
        Client("bob")
        self.api.list("networks")
