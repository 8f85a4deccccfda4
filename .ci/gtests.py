"""Selects the GoogleTest cases of one source file, or of one directory, in the program that contains them."""
import functools
import json
import re
import subprocess
import tempfile
from pathlib import Path

from inventory import Test, gtest_variant, is_test_file, tests_in, top_directory
from scheduler import CannotRun

# These long sweeps run on one thread, so ThreadSanitizer can find nothing in them.
UNTHREADED = re.compile(r"(Shards/SeededFaults|Stories/(KillSweep|TurnedBack)|Seeds/KilledManyTimes|Keys/TakenAway"
                        r"|Kinds/AtEveryAction)\.")


def target_of(test: Test) -> str:
    return f"kiln_{test.path.split('/')[1]}_test"


@functools.cache
def cases_of(program: Path) -> dict[str, Test]:
    """The test of the table that each case belongs to. Fails if a case belongs to none, because it would never run."""
    with tempfile.NamedTemporaryFile("r") as report:
        command = [str(program), "--gtest_list_tests", f"--gtest_output=json:{report.name}"]
        if not program.exists() or subprocess.run(command, capture_output=True, check=False).returncode:
            raise CannotRun(f"cannot list the cases of {program}")
        files = {f"{suite['name']}.{case['name']}": case["file"]
                 for suite in json.load(report)["testsuites"] for case in suite["testsuite"]}
    cases = {name: Test(file, gtest_variant(name)) for name, file in files.items()}
    for test in set(cases.values()):
        if not is_test_file(test.path) or not Path(test.path).is_file() or test not in tests_in(test.path):
            raise CannotRun(f"{program.name} has cases in {test.name}, which the table cannot list; move them to a *_test.cc")
    return cases


def selects(test: Test, case: str, owner: Test) -> bool:
    if test.path.endswith("/"):
        return not owner.variant and not (test.variant == "tsan" and UNTHREADED.match(case))
    return owner == (Test(test.path, "extended") if test.variant == "asan" else test)


def command(test: Test, preset: str, report: Path) -> list[str]:
    program = Path("build", preset, top_directory(test.path), target_of(test)).resolve()
    cases = [case for case, owner in cases_of(program).items() if selects(test, case, owner)]
    if not cases:
        raise CannotRun(f"{program.name} has no case of this file; add the file to its CMakeLists.txt")
    flags = report.with_suffix(".flags").resolve()
    flags.write_text(f"--gtest_filter={':'.join(cases)}\n")
    return ["env", f"--chdir={program.parent}", *(["KILN_NIGHTLY=1"] if test.variant == "nightly" else []), str(program),
            "--gtest_brief=1", f"--gtest_flagfile={flags}", f"--gtest_output=json:{report.resolve()}"]
