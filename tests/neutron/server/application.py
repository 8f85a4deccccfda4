"""Neutron's application, for uWSGI."""
import functools
import gc
import os
import types

import sqlalchemy

# Neutron has more kinds of queries than the default cache holds.
sqlalchemy.create_engine = functools.partial(sqlalchemy.create_engine, query_cache_size=5000)

from neutron.wsgi.api import application  # noqa: E402, F401

# Neutron draws a free address at random, and takes the pools in the order of their UUIDs. With this, it takes the lowest, as kiln does.
if os.environ["LOWEST_ADDRESS"]:
    from neutron.ipam.drivers.neutrondb_ipam import db_api, driver
    driver.random = types.SimpleNamespace(sample=lambda addresses, count: addresses[:count])
    list_pools = db_api.IpamSubnetManager.list_pools
    db_api.IpamSubnetManager.list_pools = lambda *given: sorted(list_pools(*given), key=lambda pool: pool.first_ip)

# Fewer and shorter garbage collections make requests faster.
gc.freeze()
gc.set_threshold(50_000)
