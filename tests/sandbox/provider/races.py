"""The provider's side of tests/sandbox/shared_addresses.bats: races.py COMMAND [ADDRESS]."""

import pathlib
import sys

from client import Client

admin = Client("admin")


def network(name):
    return next(one["id"] for one in admin.send("GET", "/v2.0/networks")[1]["networks"] if one["name"] == name)


def port(address=None):
    wanted = {"network_id": network("web"), **({"fixed_ips": [{"ip_address": address}]} if address else {})}
    return admin.send("POST", "/v2.0/ports", {"port": wanted})


def gateway(address):
    outside = {"network_id": network("public"), "external_fixed_ips": [{"ip_address": address}]}
    return admin.send("POST", "/v2.0/routers", {"router": {"name": "theirs", "external_gateway_info": outside}})


def floating(address):
    wanted = {"floating_network_id": network("public"), "floating_ip_address": address}
    return admin.send("POST", "/v2.0/floatingips", {"floatingip": wanted})


def busy():
    """Creates and deletes ports until the file `stop` exists, and keeps every tenth."""
    count = 0
    while not pathlib.Path("stop").exists():
        status, body = port()
        assert status == 201, body
        count += 1
        if count % 10:
            admin.send("DELETE", "/v2.0/ports/" + body["port"]["id"])
        pathlib.Path("busy").touch()
    return 201, None


print(globals()[sys.argv[1]](*sys.argv[2:])[0])
