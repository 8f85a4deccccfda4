#!/usr/bin/env python3
"""The house of docs/architecture.md, held by reading the sources.

Every #include "…" in src/ goes to the same folder or to one of a strictly lower rank; heavy libraries
are included only where heavy_includes.txt allows; only render/ and cli/ write to stdout and stderr; a kind
of resource is compared by its constant, and its id taken apart by model/id.h alone; only network/ reads the
columns that connect ports, place gateways and hold addresses; each concept of HOMES is written only in its home; no file is longer than
600 lines (a test: 1000). Prints file:line: what, and exits with 1 if there was anything.

usage: layers.py [ROOT]      check ROOT/src (default: the repository)
       layers.py --self-test prove that planted violations of each sort are noticed
"""
import fnmatch
import pathlib
import re
import sys
import tempfile

RANKS = {"base": 0, "ovsdb": 1, "pki": 1, "model": 2, "match": 2, "catalog": 3, "rows": 3, "network": 4, "resources": 5,
         "transport": 5, "config": 5, "health": 6, "planner": 7, "engine": 8, "survey": 10, "sandbox": 6, "checks": 9,
         "serve": 6, "guests": 6, "planfile": 3, "import": 10, "drops": 10, "doctor": 11, "render": 12, "cli": 13}
PRINTERS = {"render", "cli"}
# assert.cc prints because kiln is about to abort.
MAY_PRINT = {"base/assert.cc"}
LONGEST = 600
LONGEST_TEST = 1000

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')
PRINT = re.compile(r'\bstd::(cout|cerr|clog|printf|puts|fputs)\b|(?<![\w:.>])(printf|puts|putchar|vprintf)\s*\('
                   r'|\bfmt::print\b|\b(?:std::)?fprintf\s*\(\s*(stdout|stderr)')

# id.kind == "northd", northd_id("").kind; id.name.find('/')
KIND = re.compile(r'\.kind\s*[!=]=\s*"|_id\(""[^)]*\)\.kind')
ID_APART = re.compile(r"\b(id(\(\))?|resource)\.name\b.*'/'")
# port.texts("networks"), column(row, "addresses"), options.at("router-port"); but not row.places.at("addresses")
TOPOLOGY = re.compile(r'(?<!places\.)\b(?:texts?|at|find|column|text_in|option_in|option|entry|for_each|is_set|value|references?)'
                      r'\((?:[^()"]|\([^()]*\)|"options", )*'
                      r'"(router-port|peer|networks|addresses|dynamic_addresses|ha[-_]chassis[-_]group|gateway[-_]chassis)"\)')
# The catalog describes these columns. The other files read the southbound database, copy a column, and read Open vSwitch's patch ports.
MAY_READ_TOPOLOGY = ("network/", "catalog/", "checks/testbed/outage.cc", "checks/testbed/testbed.cc",
                     "checks/testbed/seating.cc", "resources/ovs/host_links.cc")

READ = r'(?<!places\.)\b(?:texts?|at|find|column|text_in|option_in|option|entry|is_set|value|map|number|flag)\((?:[^()"]|\([^()]*\))*'
# (the concept, how a copy of it looks, its home, and the files that may match for another reason)
HOMES = [
    ("the order of ACLs", READ + r'"(apply-after-lb|tier|default_acl_drop)"\)', "network/filters.h", ("network/", "catalog/")),
    # The second file reads nftables.
    ("what an ACL drops", r'[!=]= "reject"', "network/filters.h", ("network/filters.", "doctor/nft_ruleset.cc")),
    # The provider writes these options. The last file finds the row that a line of northd's log quotes.
    ("the network configuration of a guest", r'\b(option|entry|option_in)\([^()]*"(mtu|router|dns_server|netmask|classless_static_route|rdnss)"\)'
     r'|"ipv6[-_]ra[-_]configs", "|\bk\w*EthernetMtu =', "network/host_settings.h", ("network/", "serve/", "health/rejected_rows.cc")),
    ("a parsed VIP", r"\b(struct|class) (\w*Vip|Virtual(Service|Address)|Translation)\b(?!;)", "network/translations.h",
     ("network/translations.h", "health/live_vips.h")),
    ("a finding", r"\b(struct|class) (Trouble|(Audit|Doctor|Status|Health)?Finding) [{:]", "model/finding.h", ("model/finding.h",)),
    ("the layout of a page or comment", r"<!doctype|<h2|<!-- kiln|```diff", "render/document/", ("render/document/",)),
    ("the decoding of UTF-8", r"&\s*0x[cC]0U?\)\s*[!=]=\s*0x80|\bUTF8_getc\b|\butf8proc_", "base/utf8.h", ("base/utf8.cc",)),
    ("base64", r"0123456789\+/|\bEVP_DecodeBlock\b", "base/quote.h", ("base/quote.cc",)),
    ("the quoting of TOML keys", r"\b(as_key|toml_key)\([^()]*\) \{", "config/writing/", ("config/writing/",)),
    ("running a plan", r"\bengine::(admit|run_steps|carry_out)\(", "engine/", ("engine/",)),
]


def read_heavy(path):
    """[(include, [patterns])]; several lines for one include add up."""
    heavy = {}
    for line in path.read_text().splitlines():
        words = line.split("#")[0].split()
        if words:
            heavy.setdefault(words[0], []).extend(words[1:])
    return sorted(heavy.items(), key=lambda item: -len(item[0]))


def check_include(name, quote, target, heavy):
    layer = name.split("/")[0]
    for prefix, patterns in heavy:
        if target.startswith(prefix):
            if not any(fnmatch.fnmatch(name, pattern) for pattern in patterns):
                return f"may not include <{target}> (tests/meta/heavy_includes.txt)"
            return None
    if quote == "<":
        return None
    other = target.split("/")[0]
    if other == layer:
        return None
    # The tests of resources set the facts that a whole plan looks at, and health/ lists those.
    if (layer, other) == ("resources", "health") and "_test." in name:
        return None
    if other not in RANKS:
        return f'"{target}" is not written from src/, or its folder has no rank'
    if RANKS[other] >= RANKS[layer]:
        return f"{layer} (rank {RANKS[layer]}) may not see {other} (rank {RANKS[other]})"
    return None


def code_of(line):
    """The line without its // comment and the contents of its strings."""
    return re.sub(r'"(\\.|[^"\\])*"', '""', line).split("//")[0]


def check_file(root, path, heavy):
    name = path.relative_to(root / "src").as_posix()
    layer = name.split("/")[0]
    if layer not in RANKS:
        yield f"src/{name}: the folder {layer} has no rank"
        return
    lines = path.read_text().splitlines()
    limit = LONGEST_TEST if name.endswith("_test.cc") else LONGEST
    if len(lines) > limit:
        yield f"src/{name}: {len(lines)} lines, at most {limit}: split it"
    may_print = layer in PRINTERS or name in MAY_PRINT or "_test." in name
    for number, line in enumerate(lines, 1):
        found = INCLUDE.match(line)
        problem = check_include(name, found[1], found[2], heavy) if found else None
        if problem:
            yield f"src/{name}:{number}: {problem}"
            continue
        code = code_of(line)
        column = TOPOLOGY.search(line.split(" // ")[0])
        if column and not name.startswith(MAY_READ_TOPOLOGY) and "_test." not in name:
            yield f"src/{name}:{number}: only network/ interprets `{column[1]}`"
        for concept, copy, home, allowed in HOMES:
            if "_test." not in name and not name.startswith(allowed) and re.search(copy, line.split(" // ")[0]):
                yield f"src/{name}:{number}: {concept} has one home: use {home}"
        if not found and not may_print and PRINT.search(code):
            yield f"src/{name}:{number}: only render/ and cli/ print"
        if KIND.search(code):
            yield f"src/{name}:{number}: compare with a constant of model/id.h, or ask Kind (resources/kind.h)"
        if ID_APART.search(code):
            yield f"src/{name}:{number}: ResourceId has parent() and own_name()"


def check(root, heavy):
    problems = []
    for path in sorted((root / "src").rglob("*")):
        if path.suffix in (".h", ".cc"):
            problems.extend(check_file(root, path, heavy))
    return problems


PLANTED = [
    ("upwards", "model/a.cc", '#include "engine/engine.h"\n', "may not see engine"),
    ("equal rank", "ovsdb/a.h", '#include "pki/certificate.h"\n', "may not see pki"),
    ("no such folder", "base/a.h", '#include "util/a.h"\n', "has no rank"),
    ("folder without rank", "util/a.h", "", "has no rank"),
    ("not from src/", "model/b.cc", '#include "b.h"\n', "not written from src/"),
    ("toml++", "model/a.cc", "#include <toml++/toml.h>\n", "heavy_includes"),
    ("openssl", "engine/a.cc", "#include <openssl/evp.h>\n", "heavy_includes"),
    ("git2", "cli/a.cc", "#include <git2.h>\n", "heavy_includes"),
    ("boost", "engine/a.cc", "#include <boost/asio.hpp>\n", "heavy_includes"),
    ("json in a header", "render/a.h", "#include <nlohmann/json.hpp>\n", "heavy_includes"),
    ("CLI11 twice", "cli/main.cc", "#  include <CLI/CLI.hpp>\n", "heavy_includes"),
    ("simdjson", "transport/a.cc", "#include <simdjson.h>\n", "heavy_includes"),
    ("cout", "engine/a.cc", "int f() { std::cout << 1; }\n", "only render/"),
    ("printf", "planner/a.cc", 'void f() { printf("x"); }\n', "only render/"),
    ("fmt::print", "base/a.cc", 'void f() { fmt::print("x"); }\n', "only render/"),
    ("stderr", "config/a.cc", 'void f() { std::fprintf(stderr, "x"); }\n', "only render/"),
    ("kind by its text", "engine/a.cc", 'bool f() { return change.id.kind == "northd"; }\n', "constant of model/id.h"),
    ("kind by an id", "engine/a.cc", 'bool f() { return a.kind == northd_id("").kind; }\n', "constant of model/id.h"),
    ("id taken apart", "engine/a.cc", "auto f() { return id().name.find('/'); }\n", "parent()"),
    ("addresses of a spec", "config/a.cc", 'auto f() { return port.texts("addresses"); }\n', "only network/"),
    ("gateway of a row", "health/a.cc", 'auto f() { return column(*row, "gateway_chassis"); }\n', "only network/"),
    ("router port", "serve/a.cc", 'auto f() { return column(row, "options").at("router-port"); }\n', "only network/"),
    ("ACL tier", "health/a.cc", 'auto f() { return column(row, "tier"); }\n', "use network/filters.h"),
    ("ACL stage", "planner/a.cc", 'auto f() { return acl.option("apply-after-lb"); }\n', "use network/filters.h"),
    ("ACL action", "config/a.cc", 'bool f() { return action == "drop" || action == "reject"; }\n', "use network/filters.h"),
    ("MTU of DHCP", "cli/a.cc", 'auto f() { return dhcp->option("mtu"); }\n', "use network/host_settings.h"),
    ("router advertisement", "checks/a.cc", 'auto f() { return port.entry("ipv6-ra-configs", "x"); }\n', "use network/host_settings.h"),
    ("VIP type", "config/a.cc", "struct VirtualService {\n", "use network/translations.h"),
    ("finding type", "survey/a.h", "struct Finding {\n", "use model/finding.h"),
    ("page", "render/plan/a.cc", 'auto f() { return "<h2>Plan</h2>"; }\n', "use render/document/"),
    ("UTF-8", "render/a.cc", "bool f(int c) { return (c & 0xc0) == 0x80; }\n", "use base/utf8.h"),
    ("base64", "serve/a.cc", 'auto k = "wxyz0123456789+/";\n', "use base/quote.h"),
    ("TOML key", "cli/a.cc", "std::string as_key(const std::string& name) {\n", "use config/writing/"),
    ("second loop", "cli/a.cc", "void f() { engine::run_steps(plan); }\n", "use engine/"),
    ("long file", "base/a.cc", "\n" * 601, "split it"),
    ("long test", "base/a_test.cc", "\n" * 1001, "split it"),
]
ALLOWED = [
    ("cli/a.cc", '#include "render/style.h"\n#include "cli/b.h"\n#include <vector>\nint main() { printf("x"); }\n'),
    ("model/a.h", "#include <nlohmann/json_fwd.hpp>\n"),
    ("engine/a.cc", 'snprintf(buffer, 1, "printf(");  // printf("x"), std::cout\n'),
    ("engine/b.cc", "bool f() { return id.kind == kNorthdKind && id.parent() == node && path.find('/') == 0; }\n"),
    ("base/a_test.cc", "\n" * 700),
    ("config/b.cc", 'void f() { error(port.places.at("addresses")); port["addresses"] = {}; }\n'),
    ("network/a.cc", 'auto f() { return port.texts("addresses"); }\n'),
    ("network/filters.cc", 'bool f() { return acl.number("tier") > 0 || action == "reject"; }\n'),
    ("cli/arguments.cc", "#include <CLI/CLI.hpp>\n"),
]


def check_one(name, text, heavy):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder) / "src" / name
        path.parent.mkdir(parents=True)
        path.write_text(text)
        return check(pathlib.Path(folder), heavy)


def self_test(heavy):
    wrong = []
    for title, name, text, expected in PLANTED:
        problems = check_one(name, text, heavy)
        if len(problems) != 1 or expected not in problems[0]:
            wrong.append(f"planted {title}: expected one finding with `{expected}`, got {problems}")
    for name, text in ALLOWED:
        problems = check_one(name, text, heavy)
        if problems:
            wrong.append(f"allowed {name}: got {problems}")
    return wrong


def main(arguments):
    here = pathlib.Path(__file__).resolve().parent
    heavy = read_heavy(here / "heavy_includes.txt")
    if arguments == ["--self-test"]:
        problems = self_test(heavy)
        done = f"{len(PLANTED)} planted violations noticed, {len(ALLOWED)} allowed files passed"
    else:
        root = pathlib.Path(arguments[0]) if arguments else here.parent.parent
        problems = check(root, heavy)
        done = "every layer sees only what is below it"
    print("\n".join(problems) if problems else done)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
