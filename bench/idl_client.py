"""idl_client.py SCHEMA SOCKET PORTS: reads switches and ports with the Python IDL, and then creates PORTS ports."""

import importlib
import os
import sys

from measure import PORTS_OF_A_SWITCH, port_address

COLUMNS = {
    "Logical_Switch": ["name", "ports", "external_ids"],
    "Logical_Switch_Port": ["name", "addresses", "enabled", "external_ids", "options", "port_security", "type"],
}


def main(schema: str, path: str, ports: int) -> None:
    ovs_idl, ovs_poller = (importlib.import_module(name) for name in ("ovs.db.idl", "ovs.poller"))  # have no type stubs
    helper = ovs_idl.SchemaHelper(schema)
    for table, columns in COLUMNS.items():
        helper.register_columns(table, columns)
    idl = ovs_idl.Idl("unix:" + path, helper, probe_interval=0)
    while not idl.run():
        poller = ovs_poller.Poller()
        idl.wait(poller)
        poller.block()
    assert idl.has_ever_connected()
    assert ports > 0 or len(idl.tables["Logical_Switch_Port"].rows) > 0
    for first in range(0, ports, PORTS_OF_A_SWITCH):
        transaction = ovs_idl.Transaction(idl)
        name = f"ls{first // PORTS_OF_A_SWITCH}"
        members = []
        for number in range(first, min(first + PORTS_OF_A_SWITCH, ports)):
            port = transaction.insert(idl.tables["Logical_Switch_Port"])
            port.name = f"{name}-p{number}"
            port.addresses = [port_address(number)]
            port.enabled = [True]
            port.external_ids = {"owner": f"bench:logical-switch-port/{name}/p{number}"}
            members.append(port)
        switch = transaction.insert(idl.tables["Logical_Switch"])
        switch.name = name
        switch.ports = members
        status = transaction.commit_block()
        assert status == ovs_idl.Transaction.SUCCESS, transaction.get_error()
    os._exit(0)  # like kiln, it does not free its rows


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]))
