#!/usr/bin/env python3
"""engine_stub.py ADDRESS: the collection `openstacknetworkproviders` of oVirt's REST API. It keeps them in providers.json."""

import base64
import http.server
import json
import pathlib
import re
import ssl
import sys

from sso_stub import Handler

COLLECTION = "/ovirt-engine/api/openstacknetworkproviders"
providers = {}


def refusal(provider):
    """What the engine's validators refuse, and a tenant, with which it would not use its trust store."""
    needed = ["external_plugin_type"] + ["username", "password", "authentication_url"] * bool(provider.get("requires_authentication"))
    problems = {
        "invalid name": not re.fullmatch(r"[0-9a-zA-Z_-]+", provider.get("name", "")),
        "name in use": any(other["name"] == provider.get("name") and other["id"] != provider["id"] for other in providers.values()),
        "wrong type": provider.get("type") != "external",
        "missing attribute": not all(provider.get(name) for name in needed),
        "invalid authentication URL": "authentication_url" in provider
            and not re.fullmatch(r"https?://[^/]*:\d+/(v3|v2\.0)/?", provider["authentication_url"]),
        "password too long": len(provider.get("password", "")) > 200,
        "unable to find valid certification path": provider.get("tenant_name"),
    }
    return next((text for text, holds in problems.items() if holds), None)


class Engine(Handler):
    def serve(self):
        if self.headers["Authorization"] != "Basic " + base64.b64encode(b'admin@internal:a"b').decode():
            return self.answer(401, {})
        if not self.path.startswith(COLLECTION):
            return self.answer(404, {})
        if self.command == "GET":
            return self.answer(200, {"openstack_network_provider": list(providers.values())} if providers else {})
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        key = str(len(providers)) if self.command == "POST" else self.path.removeprefix(COLLECTION + "/")
        # An earlier release has registered every provider with a tenant.
        provider = {**providers.get(key, {}), **({"tenant_name": "admin"} if key in providers else {}), **body, "id": key}
        if detail := refusal(provider):
            return self.answer(400, {"reason": "Operation Failed", "detail": detail})
        providers[key] = provider
        pathlib.Path("providers.json").write_text(json.dumps(list(providers.values())))
        return self.answer(201 if self.command == "POST" else 200, providers[key])

    do_GET = do_POST = do_PUT = serve


server = http.server.HTTPServer((sys.argv[1], 8443), Engine)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("server.pem", "server.key")
server.socket = context.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
