"""A test case that runs ./check on tiny tests. No lab is started, and no package is installed."""
from scratch_repository import ROOT, ScratchRepository

STUBS = """
install_packages() { echo "$@" >> build/packages; }
install_from_conda() { echo "$@" >> build/conda-packages; }
configure() { :; }
compile() { echo "$@" >> build/compiled; }
why_no_lab() { :; }
"""


class ScratchCheck(ScratchRepository):
    def setUp(self):
        super().setUp()
        self.write(".gitignore", "build/\n__pycache__/\n")
        self.copy("check", ".ci/run", "tests/lab/run", "tests/sandbox/run", "tests/lab/common.bash",
                  *(file.relative_to(ROOT) for file in ROOT.glob(".ci/*.py")))
        self.env |= {"KILN_LAB_JOBS": "1", "PYTHONPYCACHEPREFIX": str(ROOT / "build/pycache")}
        self.rows = {}
        self.override("")
        self.parts()
        self.write(".ci/round", "0\n")
        self.write("lab/lab", '#!/bin/sh\n[ "$1" = apart ] || { echo "$@" >> build/lab-calls; exit; }\nshift\nexec "$@"\n')
        self.write("lab/hosts.sh", "")
        self.write("build/release/kiln", "#!/bin/sh\n")
        self.write("build/order", "")

    def override(self, functions):
        self.write(".ci/install.sh", (ROOT / ".ci/install.sh").read_text() + STUBS + functions)

    def parts(self, functions=""):
        """Replaces the project's parts."""
        script = (ROOT / ".ci/parts").read_text().replace("\npart_", "\nunused_")
        self.write(".ci/parts", script.removesuffix('"$@"\n') + functions + '\n"$@"\n')

    def row(self, name, test_class="core", cost=1):
        self.rows[name] = f"{name} {test_class} {cost}\n" if test_class else ""
        setups = [f"setup {each} 0\n" for each in ("core", "always", "share-1", "share-2")]
        self.write("tests/classes.txt", "".join([*self.rows.values(), *setups]))

    def part(self, name, body="true", test_class="core", load="busy", cost=1):
        """Adds a part that logs its name. It starts much faster than a bats file."""
        script = (self.root / ".ci/parts").read_text().removesuffix('"$@"\n')
        self.write(".ci/parts", f'{script}part_{name}() {{ # {load}\necho {name} >> build/order\n{body}\n}}\n"$@"\n')
        self.row(name, test_class, cost)

    def suite(self, name, *bodies, test_class="core", cost=1, top="", tier="lab"):
        lines = [top, "load ../lab/common", "teardown() { :; }", "", f'setup() {{ echo {name} >> "$root/build/order"; }}']
        lines += [f'@test "scenario {number}" {{\n{body}\n}}' for number, body in enumerate(bodies or ["true"], 1)]
        self.write(f"tests/{tier}/{name}.bats", "\n".join(lines) + "\n")
        self.row(f"tests/{tier}/{name}.bats", test_class, cost)

    def expect(self, closing, *arguments, program="./check", **env):
        result = self.call(program, *arguments, **env)
        self.assertEqual(result.stdout.splitlines()[-1], closing, result.stdout)
        self.assertEqual(result.returncode, 0 if ", 0 failed" in closing else 1, result.stdout)
        return result.stdout

    def order(self):
        """The tests that have started since the last call."""
        names = self.read("build/order").split()
        self.write("build/order", "")
        return names

    def read(self, path):
        return (self.root / path).read_text()
