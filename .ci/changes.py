"""The round of CI, the files that changed in it, and the identity of the work tree."""
import hashlib
import re
import subprocess
import sys
from pathlib import Path

ROUND = Path(".ci/round")


def git(*arguments: str, env: dict[str, str] | None = None) -> str:
    return subprocess.run(["git", *arguments], env=env, check=True, stdout=subprocess.PIPE, text=True,
                          errors="surrogateescape").stdout


def listed(command: str, *arguments: str) -> list[str]:
    return git(command, "-z", *arguments).split("\0")[:-1]


def untracked_files() -> list[str]:
    return listed("ls-files", "--others", "--exclude-standard")


def project_files() -> list[str]:
    """Includes files that are not committed yet."""
    return sorted({path for path in listed("ls-files") + untracked_files() if Path(path).is_file()})


def current_round() -> int:
    text = ROUND.read_text(encoding="utf-8-sig", errors="replace").strip() if ROUND.is_file() else ""
    if not re.fullmatch(r"[0-9]{1,9}", text):
        sys.exit(f"{ROUND}: error: this file must hold one whole number, such as 7")
    return int(text)


def changed_files() -> set[str]:
    """The files that changed in or after the commit that raised the round. Without that history, all files."""
    raised = git("log", "-1", "--format=%H %P", "--", str(ROUND)).split()
    if git("status", "--porcelain", "--", str(ROUND)):
        before = "HEAD"
    elif len(raised) > 1:
        before = raised[1]
    else:
        return set(project_files())
    return changed_since(before)


def changed_since(commit: str) -> set[str]:
    return {*listed("diff", "--name-only", "--no-renames", commit), *untracked_files()}


def modification_times() -> dict[str, int]:
    """Unlike the state of the tree, these also show an edit that was reverted."""
    return {path: Path(path).stat().st_mtime_ns for path in project_files()}


def tree_state() -> str:
    """The commit, followed by + and a hash if there are uncommitted changes."""
    commit = git("rev-parse", "--short=12", "HEAD").strip()
    edits = git("diff", "--no-ext-diff", "--binary", "HEAD").encode(errors="surrogateescape")
    edits += b"".join(bytes(path) + path.read_bytes() for path in map(Path, untracked_files()) if path.is_file())
    return f"{commit}+{hashlib.sha256(edits).hexdigest()[:8]}" if edits else commit


def states_since(commit: str) -> set[str]:
    """The states of a clean work tree at the commit and at each later one up to HEAD."""
    is_ancestor = ["git", "merge-base", "--is-ancestor", "--end-of-options", commit, "HEAD"]
    if subprocess.run(is_ancestor, capture_output=True, check=False).returncode:
        sys.exit(f"error: {commit} is not a commit in the history of HEAD")
    return set(git("rev-list", "--abbrev-commit", "--abbrev=12", "HEAD", "--not", f"{commit}^@").split())
