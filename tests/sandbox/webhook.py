#!/usr/bin/env python3
"""webhook.py: listens on a port of the loopback, which it prints; then a line with the result of each document it gets."""

import http.server
import json


class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["result"], flush=True)
        self.send_response(204)
        self.end_headers()


server = http.server.HTTPServer(("127.0.0.1", 0), Hook)
print(server.server_port, flush=True)
server.serve_forever()
