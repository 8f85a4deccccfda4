#!/usr/bin/env python3
"""sso_stub.py ADDRESS: the parts of an oVirt engine's SSO and API that the provider asks, on port 8443 with server.pem.

Each user's password is `a&"b`, and the token is the user's name. `ann` has the group NetAdmin and the role `manager`.
"""

import base64
import http.server
import json
import ssl
import sys
import urllib.parse

GROUP_NAME = "AAA_AUTHZ_GROUP_NAME;java.lang.String;0eebe54f-b429-44f3-aa80-4704cbb16835"
USERS = ("ann@ovirt@internalsso", "ben@ovirt@internalsso")


def token_info(form):
    if form.get("query_type") == "profile-list":
        return {"result": ["java.util.ArrayList", [["java.util.HashMap", {"authn_name": "internalsso", "authz_name": "keycloak-authz"}]]]}
    user = form["token"]
    groups = [["java.util.HashMap", {GROUP_NAME: "NetAdmin" if user == USERS[0] else "Others"}]]
    return {"active": user in USERS, "user_id": user,
            "ovirt": ["java.util.HashMap", {"principal_id": user[:3], "group_ids": ["java.util.ArrayList", groups]}]}


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(json.dumps(body))))
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        if self.path.endswith("/token") and form["username"] in USERS and form["password"] == 'a&"b':
            self.answer(200, {"access_token": form["username"]})
        elif self.path.endswith("/token-info") and self.headers["Authorization"] == "Basic " + base64.b64encode(b"provider:secret-0").decode():
            self.answer(200, token_info(form))
        else:
            self.answer(400, {"error": "access_denied", "error_description": "Cannot authenticate"})

    def do_GET(self):
        name = self.headers["Authorization"].removeprefix("Bearer ")[:3]
        if urllib.parse.unquote(self.path) == f"/engine/api/users?search=usrname={name}@ovirt@keycloak-authz":
            self.answer(200, {"user": [{"id": name, "domain_entry_id": name.encode().hex().upper()}]})
        else:
            self.answer(200, {"role": [{"id": "manager" if self.path == "/engine/api/users/ann/roles" else "viewer"}]})


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer((sys.argv[1], 8443), Handler)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("server.pem", "server.key")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    print("listening", flush=True)
    server.serve_forever()
