#!/usr/bin/env python3
"""Prints a line whenever the ovn-remote of a chassis names no working member of the southbound cluster.

    watch_remotes.py STOP-FILE NODE=ADDRESS...

Samples the hosts of the current lab until STOP-FILE exists. It uses the daemons' sockets directly, because starting
ovs-vsctl and ovn-appctl on every host for every sample takes a whole core.
"""
import json
import socket
import subprocess
import sys
import time
from pathlib import Path

LAB = Path(__file__).resolve().parents[2] / "lab/lab"
PAUSE_SECONDS = 0.25
MINIMUM_SAMPLES = 4


class Host:
    def __init__(self, name, address):
        self.name = name
        self.address = address
        # This process gives access to the host's file system. It ends when this script closes its input.
        self.shell = subprocess.Popen([LAB, "exec", name, "--", "sh", "-c", "echo; read -r line"],
                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self.shell.stdout.readline():
            sys.exit(f"cannot enter {name}")

    def call(self, path, method, params, timeout):
        with socket.socket(socket.AF_UNIX) as server:
            server.settimeout(timeout)
            server.connect(f"/proc/{self.shell.pid}/root{path}")
            server.sendall(json.dumps({"method": method, "params": params, "id": 0}).encode())
            reply = b""
            while part := server.recv(65536):
                reply += part
                try:
                    return json.loads(reply).get("result")
                except ValueError:
                    continue  # the reply is incomplete
        raise ConnectionError(f"{path} on {self.name} closed the connection")

    def remote(self):
        select = {"op": "select", "table": "Open_vSwitch", "where": [], "columns": ["external_ids"]}
        result = self.call("/run/openvswitch/db.sock", "transact", ["Open_vSwitch", select], timeout=60)
        return dict(result[0]["rows"][0]["external_ids"][1]).get("ovn-remote", "")

    def is_member(self):
        try:
            status = self.call("/run/ovn/ovnsb_db.ctl", "cluster/status", ["OVN_Southbound"], timeout=5)
        except OSError:
            return False
        return "Status: cluster member" in (status or "").splitlines()


def main(stop_file, *nodes):
    hosts = [Host(*node.split("=")) for node in nodes]
    samples = 0
    while not Path(stop_file).exists():
        # The remotes are read first: a list that changes between the two reads also names the members that stay.
        remotes = {host.name: host.remote() for host in hosts}
        members = [host.address for host in hosts if host.is_member()]
        for name, remote in remotes.items():
            if not any(f"ssl:{address}:6642" in remote for address in members):
                print(f"{name} has ovn-remote={remote}, but the members are {members}", flush=True)
        samples += 1
        time.sleep(PAUSE_SECONDS)
    if samples < MINIMUM_SAMPLES:
        sys.exit(f"only {samples} samples were taken")


if __name__ == "__main__":
    main(*sys.argv[1:])
