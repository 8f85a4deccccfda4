"""Real OVN with Linux guests, in namespaces. tests/guests/README.md shows how to use it."""
from .configuration import ROOT, example
from .guest import Guest
from .host import Host, Lookup
from .isolation import isolate
from .outside import OUTER_ADDRESSES, OUTER_NAME
from .switch import DATAPATH
from .testbed import Testbed
from .traffic import Connection, Outcome, Stream
from .waiting import wait_for

__all__ = [
    "DATAPATH", "OUTER_ADDRESSES", "OUTER_NAME", "ROOT", "Connection", "Guest", "Host", "Lookup", "Outcome", "Stream", "Testbed",
    "example", "isolate", "wait_for",
]
