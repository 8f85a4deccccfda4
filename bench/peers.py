"""Other clients that write and read plain ports: the Python IDL and ovn-nbctl.

Unlike kiln, they do not verify what they wrote. ovn-nbctl also sets neither `external_ids` nor `enabled`.
"""

import errno
import pathlib
import resource
import subprocess
import time

from measure import PORTS_OF_A_SWITCH, port_address
from servers import Server, ovn_file


def run_idl(server: Server, ports: int) -> float:
    """Reads the switches and ports, and then creates so many ports. Returns the time in ms."""
    script = pathlib.Path(__file__).with_name("idl_client.py")
    server.settled_cpu()
    start = time.perf_counter()
    with server.socket_path() as path:
        # Debian's python3-openvswitch is installed only for the system's Python.
        subprocess.run(["/usr/bin/python3", script, ovn_file("**/ovn-nb.ovsschema"), path, str(ports)], check=True)
    return (time.perf_counter() - start) * 1000


def run_nbctl(server: Server, ports: int) -> float | None:
    """Creates the ports in one transaction. Returns the time in ms, or None if they do not fit a command line."""
    words = []
    for number in range(ports):
        switch = f"ls{number // PORTS_OF_A_SWITCH}"
        if number % PORTS_OF_A_SWITCH == 0:
            words += ["--", "ls-add", switch]
        name = f"{switch}-p{number}"
        words += ["--", "lsp-add", switch, name, "--", "lsp-set-addresses", name, port_address(number)]
    largest = resource.getrlimit(resource.RLIMIT_STACK)[1]  # a quarter of the stack may hold arguments
    server.settled_cpu()
    start = time.perf_counter()
    with server.socket_path() as path:
        try:
            subprocess.run([ovn_file("bin/ovn-nbctl"), f"--db=unix:{path}", *words], check=True,
                           preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_STACK, (largest, largest)))
        except OSError as error:
            if error.errno != errno.E2BIG:
                raise
            return None
    return (time.perf_counter() - start) * 1000
