"""Neutron's application, for uWSGI."""
import functools
import gc
import os
import types

import sqlalchemy

# Neutron has more kinds of queries than the default cache holds.
sqlalchemy.create_engine = functools.partial(sqlalchemy.create_engine, query_cache_size=5000)

from neutron.wsgi.api import application  # noqa: E402, F401

# Neutron draws a free address at random. With this, it always draws the first, as kiln does.
if os.environ["LOWEST_ADDRESS"]:
    from neutron.ipam.drivers.neutrondb_ipam import driver
    driver.random = types.SimpleNamespace(sample=lambda addresses, count: addresses[:count])

# Fewer and shorter garbage collections make requests faster.
gc.freeze()
gc.set_threshold(50_000)
