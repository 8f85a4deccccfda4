"""The programs and schemas of an OVN release that `kiln sandbox fetch` has unpacked."""
import os
from pathlib import Path

from .configuration import ROOT

CACHE = Path(os.environ.get("XDG_CACHE_HOME", ROOT / "build/cache")).resolve()


class Release:
    def __init__(self, name, switch_from=None):
        """`switch_from` is another release, whose ovs-vswitchd is used instead."""
        found = sorted(CACHE.glob(f"kiln/ovn/{name}.*/bin"))
        if not found:
            raise AssertionError(f"OVN {name} is missing; run: XDG_CACHE_HOME={CACHE} kiln sandbox fetch --ovn {name}")
        self.bin = found[-1]
        self.share = self.bin.parent / "root/usr/share"
        self.for_switch = Release(switch_from) if switch_from else self

    def environment(self, directory):
        """Returns variables with which the release's programs are found, and keep their files in the directory."""
        places = {f"{project}_{kind}DIR": str(directory)
                  for project in ("OVS", "OVN") for kind in ("RUN", "LOG", "DB", "SYSCONF")}
        return os.environ | places | {"PATH": f"{self.bin}:{os.environ['PATH']}", "OVS_SYSLOG_METHOD": "null"}
