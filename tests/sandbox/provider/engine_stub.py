#!/usr/bin/env python3
"""engine_stub.py ADDRESS: the collection `openstacknetworkproviders` of oVirt's REST API. It keeps them in providers.json."""

import base64
import http.server
import json
import pathlib
import ssl
import sys

from sso_stub import Handler

COLLECTION = "/ovirt-engine/api/openstacknetworkproviders"
providers = {}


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
        providers[key] = {**providers.get(key, {}), **body, "id": key}
        pathlib.Path("providers.json").write_text(json.dumps(list(providers.values())))
        return self.answer(201 if self.command == "POST" else 200, providers[key])

    do_GET = do_POST = do_PUT = serve


server = http.server.HTTPServer((sys.argv[1], 8443), Engine)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("server.pem", "server.key")
server.socket = context.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
