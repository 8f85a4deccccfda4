"""Random edits take away no connection that their plan does not name. tests/soak/README.md has the requirements."""
import sys
import unittest

from testbed import ROOT, Testbed

sys.path.append(str(ROOT / "tests/soak"))

# The number of edits for each seed. Seed 10 mistypes the only node of an uplink, and seed 1 removes a protected port.
EDITS = {"25.03": {10: 3, 1: 7}, "23.03": {4: 6}, "26.03": {5: 6}}
# The same for seeds with a provider.
API_EDITS = {1: 1}


class Soak(unittest.TestCase):
    def test_each_plan_names_what_its_apply_takes_away(self):
        from soak.session import soak

        release = Testbed.default_release()
        for seed, edits in EDITS[release].items():
            with self.subTest(seed=seed):
                tally = soak([seed], release, edits, ROOT / "build/soak", verbose=True)
                self.assertEqual(tally.violations, [])
                self.assertTrue(tally.counts["changed"] or tally.counts["deferred"], "no edit of this seed is harmful")


class SoakWithApi(unittest.TestCase):
    releases = ("26.03",)

    def test_a_saved_file_changes_nothing_and_plans_cover_the_guests_of_the_api(self):
        from soak.session import soak

        for seed, edits in API_EDITS.items():
            with self.subTest(seed=seed):
                tally = soak([seed], Testbed.default_release(), edits, ROOT / "build/soak", verbose=True, api=True)
                self.assertEqual(tally.violations, [])
                self.assertTrue(tally.counts["save-and-restart"], "the server never restarts in this seed")
                self.assertTrue(tally.counts["changed"] or tally.counts["deferred"], "no edit of this seed is harmful")
