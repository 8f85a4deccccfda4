#!/usr/bin/env python3
"""installed_docs.py ROOT CMAKE BUILD: installs the manual into a temporary prefix and checks its pages and links."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

from links import broken_links

root, cmake, build = pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3]


class Installed(unittest.TestCase):
    def setUp(self):
        self.prefix = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.doc = self.prefix / "share/doc/kiln"

    def install(self):
        command = [cmake, "--install", build, "--component", "docs", "--prefix", self.prefix]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    def plant(self, text):
        page = self.doc / "docs/planted.md"
        page.parent.mkdir(parents=True)
        page.write_text(text)
        return page

    def test_every_page_is_installed_and_its_links_work(self):
        self.install()
        for page in [root / "README.md", *(root / "docs").rglob("*.md")]:
            self.assertTrue((self.doc / page.relative_to(root)).is_file(), page)
        self.assertEqual([f"{page}: {problem}" for page in self.doc.rglob("*.md") for problem in broken_links(page)], [])

    def test_only_links_that_leave_the_manual_are_changed(self):
        kept = "[a](README.md#guides) [b](../examples/bgp.toml) [c](https://example.net/x)\n"
        page = self.plant(kept + "[d](../schemas/plan.schema.json) [the\nlab](../lab/README.md#hosts)\n")
        self.install()
        changed = "[d](../../../kiln/schemas/plan.schema.json) the\nlab (`lab/README.md` in the source tree)\n"
        self.assertEqual(page.read_text(), kept + changed)

    def test_broken_links_are_kept_and_reported(self):
        page = self.plant("# A `b`, c\n```sh\n# d\n```\n[1](#a-b-c) [2](#d) [3](README.md#none) [4](none.md)\n")
        self.install()
        self.assertEqual(list(broken_links(page)), ["the link #d matches no heading",
                                                    "the link README.md#none matches no heading",
                                                    "the target of the link none.md does not exist"])


unittest.main(argv=sys.argv[:1])
