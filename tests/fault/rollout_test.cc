#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "resources/central/rollout.h"

// Everything that can happen among three releases of OVN: kiln's steps, which ask rollout.h, and meanwhile
// hosts that fall silent, reboot, lose their ovn-northd, join, leave, or get older or newer packages from
// somebody, in every order and as often as may be.

namespace kiln::resources {
namespace {

constexpr int kTarget = 2;  // releases are 0, 1 and 2
constexpr int kNone = -1;

/// Of schemas and of releases alike.
std::string version(int release) {
  return std::to_string(24 + release) + ".03";
}

struct Member {
  bool central = false;
  bool silent = false;
  int package = 0;
  int northd = kNone;   ///< the release that runs
  bool masked = false;  ///< ovn-northd does not start
};

struct World {
  std::vector<Member> members;
  int northbound = 0;
  int southbound = 0;

  int& schema(Database database) { return database == Database::northbound ? northbound : southbound; }
  int schema(Database database) const { return database == Database::northbound ? northbound : southbound; }
  Schemas served() const {
    return {{Database::northbound, version(northbound)}, {Database::southbound, version(southbound)}};
  }
  /// A newer one than the databases fails at each transaction; an older one works.
  bool writes(const Member& member) const {
    return member.northd != kNone && member.northd <= northbound && member.northd <= southbound;
  }
  bool somebody_writes() const {
    return std::ranges::any_of(members, [&](const Member& member) { return writes(member); });
  }
  bool is_done() const {
    return northbound == kTarget && southbound == kTarget &&
           std::ranges::all_of(members, [](const Member& member) {
             return member.package == kTarget &&
                    (!member.central || (member.northd == kTarget && !member.masked));
           });
  }
  /// The same whatever the members are called.
  std::uint64_t key() const {
    std::vector<int> codes;
    for (const Member& member : members)
      codes.push_back(128 + member.central * 64 + (member.northd + 1) * 16 + member.package * 4 +
                      member.masked * 2 + member.silent);
    std::ranges::sort(codes);
    auto key = static_cast<std::uint64_t>(16 + northbound * 4 + southbound);
    for (const int code : codes) key = key * 256 + static_cast<std::uint64_t>(code);
    return key;
  }
};

std::string name(std::size_t at) {
  return "n" + std::to_string(at + 1);
}

std::vector<Report> reports(const World& world) {
  std::vector<Report> all;
  for (std::size_t at = 0; at < world.members.size(); ++at) {
    const Member& member = world.members[at];
    Report report;
    report.node = name(at);
    report.central = member.central;
    if (member.silent) {
      report.silent = "no answer";
    } else {
      const std::string release = version(member.package);
      report.packages = {release + ".0"};
      report.controller = Program::installed;
      if (member.central) {
        report.northd = member.northd == kNone            ? Program::none
                        : member.northd == member.package ? Program::installed
                                                          : Program::older;
        report.is_northd_masked = member.masked;
        report.brings = {{Database::northbound, release}, {Database::southbound, release}};
      } else {
        report.controls = {{Database::southbound, release}};
      }
    }
    all.push_back(std::move(report));
  }
  return all;
}

/// What kiln asks; a test takes one of them away.
struct Guards {
  std::function<std::string(const std::vector<Report>&, const HostName&)> upgrade =
      [](const std::vector<Report>& all, const HostName& node) {
        return why_not_upgraded(all, node, version(kTarget));
      };
  std::function<std::string(const std::vector<Report>&, Database, const std::string&)> convert =
      why_not_converted;
  std::function<bool(const Report&, const Schemas&)> held = is_northd_held;
};

/// Goes through all worlds that can be reached; `wrong` is the first that should not be.
class Search {
 public:
  explicit Search(Guards guards) : guards_(std::move(guards)) {}

  std::string wrong;
  std::size_t worlds() const { return worlds_.size(); }

  void run(const World& first) {
    most_ = first.members;
    oldest_ = first.northbound;
    std::vector<World> open{first};
    worlds_.insert(first.key());
    while (!open.empty() && wrong.empty()) {
      const World world = open.back();
      open.pop_back();
      const auto reach = [&](const World& next) {
        if (worlds_.insert(next.key()).second) open.push_back(next);
      };
      for (const World& next : steps(world)) reach(next);
      meanwhile(world, reach);
      come_and_go(world, reach);
      check_end(world);
    }
  }

 private:
  void fail(const World& world, const std::string& what) {
    wrong = what + ": schemas " + version(world.northbound) + ' ' + version(world.southbound);
    for (const Member& member : world.members)
      wrong += std::string("; ") + (member.central ? "central" : "chassis") + " packages " +
               version(member.package) + " northd " + std::to_string(member.northd) +
               (member.masked ? " masked" : "") + (member.silent ? " silent" : "");
  }

  /// What kiln may do now, each with what must hold then.
  std::vector<World> steps(const World& world) {
    std::vector<World> found;
    const std::vector<Report> all = reports(world);
    const auto add = [&](World next, const char* step) {
      if (world.somebody_writes() && !next.somebody_writes())
        fail(next, std::string("after `") + step + "` nobody writes any more");
      found.push_back(std::move(next));
    };
    for (std::size_t at = 0; at < all.size(); ++at) {
      const Member& member = world.members[at];
      if (member.silent) continue;
      if (member.package != kTarget && guards_.upgrade(all, name(at)).empty()) {
        World next = world;
        next.members[at].package = kTarget;
        next.members[at].masked = member.central;
        check_reboot(world, next);
        add(std::move(next), "upgrade");
      }
      if (!member.central) continue;
      if (guards_.held(all[at], world.served())) {
        if (member.masked && member.northd != member.package) continue;
        World next = world;
        next.members[at].masked = true;
        if (member.northd == member.package) next.members[at].northd = kNone;
        add(std::move(next), "hold ovn-northd");
      } else if (member.masked || member.northd != member.package) {
        World next = world;
        next.members[at].masked = false;
        next.members[at].northd = member.package;
        add(std::move(next), "start ovn-northd");
      }
    }
    for (const Database database : kClustered) {
      const std::string now = version(world.schema(database));
      const std::string schema = next_schema(all, database, now);
      if (schema == now || !guards_.convert(all, database, schema).empty()) continue;
      World next = world;
      const int to = next.schema(database) = std::stoi(schema) - 24;
      if (to <= world.schema(database)) fail(next, "converted to a schema a second time");
      for (const Member& member : world.members)
        if (member.package < to && (member.central || database == Database::southbound))
          fail(next, "converted while somebody does not understand it");
      add(std::move(next), "convert");
    }
    return found;
  }

  /// An upgrade does not make a reboot of all hosts one after which nobody writes, unless all are ready for
  /// the conversion.
  void check_reboot(const World& before, const World& after) {
    if (!rebooted(before).somebody_writes() || rebooted(after).somebody_writes()) return;
    for (const Member& member : after.members)
      if (member.package != kTarget || member.silent)
        return fail(after, "a reboot would leave nobody who writes");
  }
  static World rebooted(World world) {
    for (Member& member : world.members)
      if (member.central) member.northd = member.masked ? kNone : member.package;
    return world;
  }

  /// What others do.
  template <typename Reach>
  void meanwhile(const World& world, const Reach& reach) {
    for (std::size_t at = 0; at < world.members.size(); ++at) {
      const auto with = [&](const auto& change) {
        World next = world;
        change(next.members[at]);
        reach(next);
      };
      with([](Member& member) { member.silent = !member.silent; });
      with([](Member& member) {  // a reboot, or its ovn-northd dies and systemd starts it
        if (member.central) member.northd = member.masked ? kNone : member.package;
      });
      for (int release = oldest_; release <= kTarget; ++release)
        with([&](Member& member) {  // the maintainer scripts restart what is not masked
          member.package = release;
          if (member.central && !member.masked) member.northd = release;
        });
    }
  }

  /// Any but the last central leaves; one joins with the release of the file, and an ovn-northd that is held.
  template <typename Reach>
  void come_and_go(const World& world, const Reach& reach) {
    const auto count = [](const auto& members, bool central) {
      return std::ranges::count(members, central, &Member::central);
    };
    for (std::ptrdiff_t at = 0; at < std::ssize(world.members); ++at) {
      World next = world;
      next.members.erase(next.members.begin() + at);
      if (count(next.members, true) > 0) reach(next);
    }
    for (const bool central : {true, false}) {
      if (count(world.members, central) == count(most_, central)) continue;
      World next = world;
      next.members.push_back(
          {.central = central, .silent = false, .package = kTarget, .northd = kNone, .masked = central});
      reach(next);
    }
  }

  /// If everybody answers from now on, and nobody meddles, kiln comes to the end, whatever was before.
  void check_end(World world) {
    for (Member& member : world.members) member.silent = false;
    std::vector<std::uint64_t> way;
    for (int round = 0; !world.is_done(); ++round) {
      if (ends_.contains(world.key())) break;
      way.push_back(world.key());
      const std::vector<World> next = steps(world);
      if (next.empty()) return fail(world, "nothing is left to do, and it is not done");
      if (round > 50) return fail(world, "it has no end");
      world = next.front();
    }
    ends_.insert(way.begin(), way.end());
  }

  Guards guards_;
  std::vector<Member> most_;  ///< as many of each sort as there may be
  int oldest_ = 0;
  std::unordered_set<std::uint64_t> worlds_;
  std::unordered_set<std::uint64_t> ends_;  ///< worlds from which kiln has gone to the end
};

World deployment(std::size_t centrals, std::size_t chassis, int release = kTarget - 1) {
  World world{{centrals, Member{.central = true, .package = release, .northd = release}}, release, release};
  world.members.resize(centrals + chassis, {.package = release});
  return world;
}

/// What holds in each world:
/// - nothing is converted before every member understands it, and to no schema twice;
/// - no step takes away the last ovn-northd that writes, nor, while others are not ready, the last that
///   would after a reboot;
/// - once all answer and nobody meddles, kiln comes to the end.
///
/// No step here stops a server of a database: upgrade_openvswitch_test.cc has those, and the oracle holds
/// that never two are down.
void search_all(const World& first, std::size_t least) {
  Search search{Guards()};
  search.run(first);
  EXPECT_EQ(search.wrong, "");
  std::cout << search.worlds() << " worlds\n";
  EXPECT_GT(search.worlds(), least);
}

TEST(Rollout, NeverLosesTheLastWhoWritesAndAlwaysComesToItsEnd) {
  search_all(deployment(3, 2), 10'000);
}
TEST(Rollout, NorAmongThreeReleases) {
  search_all(deployment(3, 1, 0), 100'000);
}
TEST(RolloutNightly, NorOfFiveMembers) {
  if (!std::getenv("KILN_NIGHTLY")) GTEST_SKIP() << "KILN_NIGHTLY=1 runs it";
  search_all(deployment(3, 2, 0), 500'000);
}

/// Nothing would write after a reboot for as long as the conversion waits for room.
TEST(Rollout, TheLastCentralGoesOnceThereIsRoomForTheConversion) {
  World world = deployment(2, 0);
  world.members[0].package = kTarget;
  world.members[0].masked = true;
  std::vector<Report> all = reports(world);
  EXPECT_EQ(why_not_upgraded(all, "n2", version(kTarget)), "");
  all[0].free_bytes = 1 << 20;
  all[0].bytes[Database::southbound] = 1 << 20;
  EXPECT_NE(why_not_upgraded(all, "n2", version(kTarget)).find("n1 has 1 MiB free"), std::string::npos);
}

TEST(Rollout, AServerThatStillRunsTheProgramOfBeforeKeepsTheConversionAndTheLastCentral) {
  World world = deployment(2, 0);
  world.members[0].package = kTarget;
  std::vector<Report> all = reports(world);
  for (Report& report : all) report.openvswitch = "3.5.0";
  EXPECT_EQ(why_not_upgraded(all, "n2", version(kTarget)), "");
  all[0].servers = {"3.1.0"};
  EXPECT_TRUE(why_not_upgraded(all, "n2", version(kTarget)).contains("n1 still runs 3.1.0"));
  all[1].brings = all[0].brings;
  EXPECT_TRUE(why_not_converted(all, Database::northbound, version(kTarget)).contains("n1 still runs 3.1.0"));
}

TEST(Rollout, TwoCentralsWhoseNorthdsAreStoppedDoNotWaitForEachOther) {
  World world = deployment(2, 0);
  for (Member& member : world.members) member.northd = kNone;
  EXPECT_EQ(why_not_upgraded(reports(world), "n1", version(kTarget)), "");
}

TEST(Rollout, EachGuardIsNeeded) {
  Guards no_upgrade;
  no_upgrade.upgrade = [](const auto&, const auto&) { return std::string(); };
  Guards no_conversion;
  no_conversion.convert = [](const auto&, auto, const auto&) { return std::string(); };
  Guards never_held;
  never_held.held = [](const auto&, const auto&) { return false; };
  for (const Guards& guards : {no_upgrade, no_conversion, never_held}) {
    Search search(guards);
    search.run(deployment(2, 1));
    EXPECT_NE(search.wrong, "");
    std::cout << search.wrong << '\n';
  }
}

}  // namespace
}  // namespace kiln::resources
