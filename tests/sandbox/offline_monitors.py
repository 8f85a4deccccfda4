#!/usr/bin/python3
"""offline_monitors.py DIRECTORY: imitates a release of OVN that starts each service monitor as offline.

It waits for a sandbox in DIRECTORY, and fails unless it has set a monitor offline before that ends.
"""
import json
import socket
import sys
import time
from pathlib import Path

UPDATE = {"op": "update", "table": "Service_Monitor", "where": [["status", "==", ["set", []]]], "row": {"status": "offline"}}


def connect(directory):
    for _ in range(60_000):
        for path in Path(directory).glob("kiln-sandbox-*/ovnsb_db.sock"):
            client = socket.socket(socket.AF_UNIX)
            if client.connect_ex(str(path)) == 0:
                return client
        time.sleep(0.001)
    sys.exit("no sandbox has started")


def main(directory):
    client = connect(directory)
    while True:
        client.sendall(json.dumps({"method": "transact", "params": ["OVN_Southbound", UPDATE], "id": 1}).encode())
        if not (reply := client.recv(4096)):
            return "the sandbox had no monitor"
        if json.loads(reply)["result"][0]["count"]:
            return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
