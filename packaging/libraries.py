#!/usr/bin/env python3
"""libraries.py KILN PREFIX [--all]: installs the libraries that are shipped with kiln, and their licences.

By default these are the libraries whose version differs between the releases of Debian and Ubuntu. --all adds the other
libraries, the dynamic loader, and the licence texts that only a Debian system has. The bill of materials (CycloneDX 1.5)
lists every library that kiln uses, according to dpkg.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote

ALWAYS_SHIPPED = ("libgit2.", "libsimdjson.", "libfmt.", "libmbed", "libhttp_parser.", "libssh2.", "libpugixml.",
                  "libutf8proc.")
COMPILED_IN = ("CLI/CLI.hpp", "boost/version.hpp", "nlohmann/json.hpp", "toml++/toml.h")
COMMON_LICENCES = Path("/usr/share/common-licenses")


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def install(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)  # a running kiln may have the old file mapped
    path.write_bytes(content)


def owners_of(files: list[Path]) -> dict[Path, str]:
    """Returns the package of each file."""
    # dpkg may know a file below /lib or /usr/lib, so some of these names have no owner. A wildcard would be much slower.
    names = {prefix + str(file.resolve()).removeprefix("/usr"): file for file in files for prefix in ("", "/usr")}
    listing = subprocess.run(["dpkg-query", "--search", *names], check=False, capture_output=True, text=True).stdout
    owners = {names[name]: package for package, name in re.findall(r"^(\S+): (/.*)$", listing, re.MULTILINE)}
    if unowned := [str(file) for file in files if file not in owners]:
        sys.exit(f"libraries.py: no Debian package has {', '.join(unowned)}, so the licence is unknown")
    return owners


def component(name: str, version: str, architecture: str, is_shipped: bool) -> dict[str, object]:
    return {"type": "library", "name": name, "version": version,
            "purl": f"pkg:deb/debian/{quote(name)}@{quote(version)}?arch={architecture}",
            "properties": [{"name": "kiln:shipped", "value": str(is_shipped).lower()}]}


def describe(packages: set[str]) -> list[list[str]]:
    """Returns the name, version and architecture of each package, sorted by name."""
    listing = output_of("dpkg-query", "--show", "--showformat=${Package} ${Version} ${Architecture}\n", *packages)
    return sorted(line.split() for line in listing.splitlines())


def install_libraries(kiln: str, prefix: Path, ship_all: bool) -> None:
    listing = output_of("ldd", kiln)
    libraries = {name: Path(path) for name, path in re.findall(r"(\S+) => (\S+)", listing)}
    shipped = {name: path for name, path in libraries.items() if ship_all or name.startswith(ALWAYS_SHIPPED)}
    for name, path in shipped.items():
        install(prefix / "lib/kiln" / name, path.read_bytes())
    if ship_all:
        (loader,) = re.findall(r"^\s*(/\S+) \(", listing, re.MULTILINE)
        install(prefix / "lib/kiln/ld.so", Path(loader).read_bytes())
        (prefix / "lib/kiln/ld.so").chmod(0o755)
        shutil.copytree(COMMON_LICENCES, prefix / "share/doc/kiln/libraries/common-licenses", dirs_exist_ok=True)

    headers = [Path("/usr/include", header) for header in COMPILED_IN]
    owners = owners_of([*libraries.values(), *headers])
    shipped_names = {owners[file].split(":")[0] for file in [*shipped.values(), *headers]}
    for name in shipped_names:
        install(prefix / f"share/doc/kiln/libraries/{name}.copyright", Path("/usr/share/doc", name, "copyright").read_bytes())

    components = [component(name, version, architecture, name in shipped_names)
                  for name, version, architecture in describe(set(owners.values()))]
    itself = {"type": "application", "name": "kiln", "version": output_of(kiln, "version").split()[1],
              "licenses": [{"license": {"id": "Apache-2.0"}}]}
    bill = {"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "metadata": {"component": itself},
            "components": components}
    install(prefix / "share/kiln/sbom.cdx.json", (json.dumps(bill, indent=2) + "\n").encode())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kiln")
    parser.add_argument("prefix", type=Path)
    parser.add_argument("--all", action="store_true")
    arguments = parser.parse_args()
    # Without dpkg, an installed kiln runs with the libraries that it was built with.
    if shutil.which("dpkg-query"):
        install_libraries(arguments.kiln, arguments.prefix, arguments.all)
    elif arguments.all:
        sys.exit("libraries.py: --all needs dpkg to find the licences; build the archive on Debian 12")


if __name__ == "__main__":
    main()
