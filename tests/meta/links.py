"""Checks the relative links of Markdown pages, for docs.py and installed_docs.py."""

import collections
import re


def anchors(page):
    """The anchors of a page's headings, as GitHub and GitLab generate them."""
    text = re.sub(r"^ *```.*?^ *```$", "", page.read_text(), flags=re.M | re.S)
    seen, found = collections.Counter(), set()
    for heading in re.findall(r"^#+ (.+)", text, re.M):
        anchor = re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")
        found.add(f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor)
        seen[anchor] += 1
    return found


def links(page):
    """(link as written, target file, anchor) for each relative link."""
    for link in re.findall(r"\]\(([^)]+)\)", page.read_text()):
        if "://" not in link:
            path, _, anchor = link.partition("#")
            yield link, (page.parent / path if path else page).resolve(), anchor


def broken_links(page):
    for link, target, anchor in links(page):
        if not target.exists():
            yield f"the target of the link {link} does not exist"
        elif anchor and (target.suffix != ".md" or anchor not in anchors(target)):
            yield f"the link {link} matches no heading"
