#!/usr/bin/env python3
"""relink.py SOURCE PREFIX: adapts the links of the installed manual, as part of `cmake --install`.

The manual's links are relative to the source tree. A link to a schema is changed to the installed schema. A link to a file
that is not installed, such as a test, is replaced by its text and the file's path. Broken links are left as they are.
"""

import os
import re
import sys
from functools import partial
from pathlib import Path

LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<path>[^):#]+)(?P<anchor>#[^)]*)?\)")


def adapt(link: re.Match[str], page: Path, source: Path, prefix: Path) -> str:
    """Returns the replacement for one link of an installed page."""
    if (page.parent / link["path"]).exists():
        return link[0]
    target = os.path.relpath(page.parent / link["path"], prefix / "share/doc/kiln")
    if not (source / target).exists():
        return link[0]
    installed = prefix / "share/kiln" / target
    if installed.exists():
        return f"[{link['text']}]({os.path.relpath(installed, page.parent)}{link['anchor'] or ''})"
    return f"{link['text']} (`{target}` in the source tree)"


def main() -> None:
    source, prefix = Path(sys.argv[1]), Path(sys.argv[2])
    for page in (prefix / "share/doc/kiln").rglob("*.md"):
        text = page.read_text(encoding="utf-8")
        page.write_text(LINK.sub(partial(adapt, page=page, source=source, prefix=prefix), text), encoding="utf-8")


if __name__ == "__main__":
    main()
