#include "resources/nb/deployment.h"

#include "model/run_record.h"
#include "resources/nb/roster.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::deployment_test {
namespace {

const ResourceId kDeployment{"deployment", "edge"};

void see_keys(Bench& bench, const std::map<std::string, std::string>& keys) {
  bench.see(kCluster, roster_look(), RowsSeen({{row(1), {{"external_ids", ids(keys)}}}}));
}
Bench at_home() {
  Bench bench;
  HostSeen host;
  host.hostname = "laptop";
  bench.see(kController, HostLook{}, host);
  return bench;
}

TEST(Deployment, remembers_where_its_authority_was_made) {
  Bench bench = at_home();
  see_keys(bench, {{"theirs", "x"}});
  EXPECT_EQ(bench.verdict(kDeployment), "absent");
  EXPECT_EQ(bench.steps(kDeployment),
            "deployment/edge:keys (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate NB_Global: external_ids insert {kiln-authority=laptop:/home/me/pki}\n");
}

TEST(Deployment, keeps_the_place_wherever_it_is_worked_on) {
  Bench bench = at_home();
  see_keys(bench, {{"kiln-authority", "workstation:/srv/pki"}});
  EXPECT_EQ(bench.verdict(kDeployment), "as wanted");
}

TEST(Deployment, a_place_that_is_no_text_for_people_is_none) {
  for (const std::string& text : {std::string("a\x1b[2J"), std::string(513, 'x')}) {
    Bench bench = at_home();
    see_keys(bench, {{"kiln-authority", text}});
    EXPECT_EQ(authority_record(bench.facts), "");
  }
}

TEST(Deployment, remembers_its_uuid) {
  Bench bench;
  see_keys(bench, {});
  bench.desired.planning.fresh_id = "11111111-1111-4111-8111-111111111111";
  EXPECT_EQ(bench.steps(kDeployment),
            "deployment/edge:keys (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate NB_Global: external_ids insert "
            "{kiln-deployment=11111111-1111-4111-8111-111111111111}\n");
}

TEST(Deployment, remembers_how_many_files_each_pattern_matched) {
  Bench bench;
  see_keys(bench, {{"kiln-include-old/*.toml", "4"}, {"kiln-include-nets/*.toml", "2"}});
  bench.desired.includes = {{"nets/*.toml", 3}};
  EXPECT_EQ(bench.verdict(kDeployment), "include-nets/*.toml: 2 -> 3\ninclude-old/*.toml: 4 -> \n");
  EXPECT_EQ(bench.steps(kDeployment),
            "deployment/edge:keys (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate NB_Global: external_ids delete kiln-include-nets/*.toml"
            " external_ids insert {kiln-include-nets/*.toml=3}"
            " external_ids delete kiln-include-old/*.toml\n");
}

TEST(Deployment, a_pattern_that_matches_fewer_files_is_told) {
  Bench bench;
  see_keys(bench, {{"kiln-include-nets/*.toml", "2"}, {"kiln-include-more/*.toml", "1"}});
  bench.desired.includes = {{"nets/*.toml", 1}, {"more/*.toml", 1}, {"new/*.toml", 1}};
  EXPECT_EQ(
      shrunk_includes(bench.desired, bench.facts),
      std::vector<std::string>{"the include pattern `nets/*.toml` matches 1 file, but matched 2 at the last "
                               "apply: everything that the missing files defined will be deleted"});
  bench.desired.includes["nets/*.toml"] = 0;  // that is refused
  EXPECT_TRUE(shrunk_includes(bench.desired, bench.facts).empty());
}

TEST(Deployment, a_pattern_that_matched_and_no_longer_does_is_refused_unless_it_is_meant) {
  Bench bench;
  see_keys(bench, {{"kiln-include-nets/*.toml", "2"}});
  bench.desired.includes = {{"nets/*.toml", 0}};
  EXPECT_EQ(bench.steps(kDeployment),
            "refused: the include pattern `nets/*.toml` (2 files) matched files at the last apply, but "
            "matches none now: restore the files, or allow the pattern to match nothing: kiln apply "
            "--allow-empty-include 'nets/*.toml'");
  bench.desired.options.allowed_empty_includes = {"nets/*.toml"};
  EXPECT_EQ(bench.steps(kDeployment),
            "deployment/edge:keys (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate NB_Global: external_ids delete kiln-include-nets/*.toml\n");
}

TEST(Deployment, a_pattern_that_is_written_in_anothers_place_and_matches_nothing_is_refused) {
  Bench bench;
  see_keys(bench, {{"kiln-include-nets/*.toml", "2"}});
  bench.desired.includes = {{"net/*.toml", 0}};
  EXPECT_EQ(bench.steps(kDeployment),
            "refused: the include pattern `nets/*.toml` (2 files, now written `net/*.toml`) matched files at "
            "the last apply, but matches none now: restore the files, or allow the pattern to match nothing: "
            "kiln apply --allow-empty-include 'net/*.toml'");
  bench.desired.includes = {{"networks/*.toml", 2}};
  EXPECT_EQ(bench.steps(kDeployment).find("refused"), std::string::npos);
}

TEST(Deployment, remembers_the_commit_of_what_is_applied) {
  Bench bench;
  see_keys(bench, {{"kiln-commit", "0123456789ab"}});
  EXPECT_EQ(bench.verdict(kDeployment), "as wanted") << "files that are in no commit say nothing of it";
  bench.desired.revision = "cccccccccccc";
  bench.desired.history.descent = {{"0123456789ab", Descent::newer}};
  EXPECT_EQ(bench.verdict(kDeployment), "commit: 0123456789ab -> cccccccccccc\n");
  EXPECT_EQ(why_older(bench.desired, bench.facts), "");
}

TEST(Deployment, an_older_commit_is_not_wanted_unless_it_is_meant) {
  Bench bench;
  see_keys(bench, {{"kiln-commit", "0123456789ab-dirty"}});
  bench.desired.revision = "cccccccccccc";
  for (const auto& [descent, says] :
       std::map<Descent, std::string>{{Descent::older, "which is older: run `git pull`"},
                                      {Descent::apart, "merge it, or rebase onto it"},
                                      {Descent::unknown, "`git fetch --unshallow`"}}) {
    bench.desired.history.descent = {{"0123456789ab-dirty", descent}};
    const std::string why = why_older(bench.desired, bench.facts);
    EXPECT_NE(why.find(says), std::string::npos) << why;
    EXPECT_TRUE(why.ends_with(kAllowOlder)) << why;
    EXPECT_EQ(bench.verdict(kDeployment), "as wanted");
  }
  bench.desired.options.allow_older = true;
  EXPECT_EQ(why_older(bench.desired, bench.facts), "");
  EXPECT_EQ(bench.verdict(kDeployment), "commit: 0123456789ab-dirty -> cccccccccccc\n");
}

TEST(Deployment, a_commit_that_is_none_was_written_by_others) {
  for (const std::string text :
       {"", "short", "0123456789ab-x", "0123456789AB", "0123456789ab\x1b[2J-dirty"}) {
    Bench bench;
    see_keys(bench, {{"kiln-commit", text}});
    EXPECT_EQ(commit_record(bench.facts), "") << text;
  }
}

TEST(Deployment, refuses_when_the_commit_record_is_malformed) {
  Bench bench;
  see_keys(bench, {{"kiln-commit", "0123456789AB"}});
  bench.desired.revision = "cccccccccccc";
  EXPECT_TRUE(why_older(bench.desired, bench.facts).contains("is not a commit id"));
  bench.desired.options.allow_older = true;
  EXPECT_EQ(why_older(bench.desired, bench.facts), "");
}

TEST(Deployment, compares_with_the_patch_record_and_leaves_it_out_of_plans) {
  Bench bench;
  see_keys(bench, {{"kiln-commit", "0123456789ab"}, {"kiln-commit-patches", "1 0123456789ab x"}});
  bench.desired.revision = "cccccccccccc";
  bench.desired.history.descent = {{"0123456789ab 1 0123456789ab x", Descent::newer},
                                   {"0123456789ab", Descent::apart}};
  EXPECT_EQ(bench.verdict(kDeployment), "commit: 0123456789ab -> cccccccccccc\n");
}

TEST(Deployment, uses_the_latest_record_of_a_node_while_the_northbound_is_unreadable) {
  Bench bench;
  for (const auto& [node, record] :
       TextMap{{"n1", "2026-11-20T07:00:00Z apply ci 1 p cccccccccccc complete\n"},
               {"n2", "2026-11-21T07:00:00Z apply ci 1 p 0123456789ab complete\n"}}) {
    bench.desired.nodes[node].name = node;
    FileSeen file;
    file.content = record;
    bench.see(node, FileLook{kAppliedPath}, file);
  }
  bench.facts.set({kCluster, roster_look()}, Unknown{"its server does not run"});
  bench.desired.revision = "cccccccccccc";
  bench.desired.history.descent = {{"0123456789ab", Descent::older}};
  EXPECT_TRUE(why_older(bench.desired, bench.facts).starts_with("commit 0123456789ab was applied last"));
  see_keys(bench, {{"kiln-commit", "cccccccccccc"}});
  EXPECT_EQ(why_older(bench.desired, bench.facts), "");
}

TEST(Deployment, warns_when_the_configuration_has_no_commit_to_compare) {
  Bench bench;
  see_keys(bench, {});
  EXPECT_EQ(why_not_compared(bench.desired, bench.facts), "");
  see_keys(bench, {{"kiln-commit", "0123456789ab"}});
  EXPECT_TRUE(why_not_compared(bench.desired, bench.facts).contains("cannot check that it is newer"));
}

}  // namespace
}  // namespace kiln::resources::deployment_test
