#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.h"
#include "model/plan_summary.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan/words.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

constexpr std::size_t kWidestHosts = 20;

/// Steps of one wave that do the same for the same reasons.
struct Group {
  std::size_t wave = 0;
  std::string title;
  std::vector<std::string> reasons;
  int at_a_time = 0;  ///< where that is fewer than all
  std::vector<HostName> hosts;
};

/// Why the step is in this wave: the reasons of what it waits for in the one before.
std::vector<std::string> reasons_of(const Step& step, std::size_t wave,
                                    const std::map<std::string, std::size_t>& wave_of) {
  std::vector<std::string> reasons;
  for (const StepNeed& need : step.needs) {
    const auto found = wave_of.find(need.step);
    if (found == wave_of.end() || found->second + 1 != wave) continue;
    const std::string reason = reason_text(need);
    if (!reason.empty() && std::ranges::find(reasons, reason) == reasons.end()) reasons.push_back(reason);
  }
  return reasons;
}

std::vector<Group> groups_of(const Plan& plan) {
  const std::vector<std::size_t> wave = waves(plan);
  std::map<std::string, std::size_t> wave_of;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) wave_of[plan.steps[i].id] = wave[i];
  std::map<std::pair<std::size_t, std::string>, std::size_t> known;
  std::map<std::vector<std::string>, std::vector<std::string>> in_one_order;  // the same ones are told alike
  std::vector<Group> groups;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const Step& step = plan.steps[i];
    Group group{wave[i], tagged_title(step), reasons_of(step, wave[i], wave_of), 0, {}};
    std::vector<std::string> sorted = group.reasons;
    std::ranges::sort(sorted);
    group.reasons = in_one_order.try_emplace(std::move(sorted), group.reasons).first->second;
    const std::string key = group.title + '\n' + join(group.reasons, "\n") + '\n' + step.pool;
    const auto [at, fresh] = known.try_emplace({wave[i], key}, groups.size());
    if (fresh) groups.push_back(std::move(group));
    Group& same = groups[at->second];
    if (!step.pool.empty() && std::ssize(same.hosts) >= step.pool_limits.depth)
      same.at_a_time = step.pool_limits.depth;
    same.hosts.push_back(step.host);
  }
  // By wave, and in a wave what has the same reasons together, in the order of the plan. Steps without a
  // reason come first, so that they are not shown below the reason of other steps.
  std::map<std::vector<std::string>, std::size_t> rank;
  rank.try_emplace({}, 0);
  for (const Group& group : groups) rank.try_emplace(group.reasons, rank.size());
  std::ranges::stable_sort(groups, {},
                           [&](const Group& group) { return std::pair(group.wave, rank.at(group.reasons)); });
  return groups;
}

/// "n1..n3", or the first of many and their number.
std::string hosts_text(const Group& group, const Style& style) {
  std::vector<HostName> hosts;
  for (const HostName& host : group.hosts) hosts.push_back(host_text(host));
  std::ranges::sort(hosts, natural_less);
  const auto [first, last] = std::ranges::unique(hosts);
  hosts.erase(first, last);
  const std::string times = hosts.size() == group.hosts.size() ? "" : fmt::format(" x{}", group.hosts.size());
  std::string all = name_ranges(hosts) + times;
  if (width_of(all) <= kWidestHosts) return all;
  if (hosts.size() == 1) return elide(hosts.front(), kWidestHosts - width_of(times), style) + times;
  const std::string count = fmt::format(" {} ({} hosts)", style.ellipsis(), hosts.size());
  return elide(hosts.front(), kWidestHosts - std::min(kWidestHosts, width_of(count)), style) + count;
}

ListItem step_item(const Step& step, const std::map<std::string, std::size_t>& numbers) {
  ListItem item{.label = fmt::format("{:>3}  {}  ", numbers.at(step.id), host_text(step.host)),
                .text = tagged_title(step),
                .tone = Tone::strong,
                .fold = Fold::closed,
                .anchor = fmt::format("step{}", numbers.at(step.id))};
  const auto explain = [&](const std::string& label, const std::string& text, const std::string& link = "") {
    item.below.push_back({.label = label, .text = text, .tone = Tone::dim, .indent = 7, .link = link});
  };
  const auto add = [&](const char* label, const std::string& text) {
    item.below.push_back({.label = label, .text = text, .indent = 9});
  };
  explain("step ", step.id);
  for (const std::string& why : step.why) explain("why ", why_text(step, why));
  for (const StepNeed& need : step.needs) {
    const auto found = numbers.find(need.step);
    const std::string after = found == numbers.end() ? need.step : std::to_string(found->second);
    const std::string reason = reason_text(need);
    explain(reason.empty() ? "after " : "after " + after + ": ", reason.empty() ? after : reason,
            found == numbers.end() ? "" : "step" + after);
  }
  for (const Gate& guard : step.guards) add("only if ", describe(guard.condition));
  for (const Action& action : step.actions) {
    const auto* file = std::get_if<WriteFile>(&action);
    add("* ", describe(action) +
                  (file ? fmt::format(" ({} bytes, {:04o})", file->content.size(), file->mode) : ""));
  }
  for (const Gate& gate : step.gates)
    add("until ", fmt::format("{} on {}, within {}", describe(gate.condition), host_text(gate.host),
                              duration_text(gate.deadline)));
  return item;
}

/// One item for each tag that occurs in the plan.
List legend_of(const Plan& plan) {
  const auto any = [&](auto is) { return std::ranges::any_of(plan.steps, is); };
  const auto puts_at = [](Risk risk) { return [risk](const Step& step) { return step.risk == risk; }; };
  List legend;
  const auto add = [&](const char* tag, const char* means) {
    legend.items.push_back({.label = pad(fmt::format("[{}]", tag), 16), .text = means, .tone = Tone::dim});
  };
  if (any(puts_at(Risk::data_plane)))
    add("data-plane", "workloads on this host may lose packets for a moment");
  if (any(puts_at(Risk::quorum)))
    add("quorum",
        "a database member joins, leaves or restarts; no other member may stop meanwhile, and kiln checks "
        "the other members first");
  if (any(&Step::irreversible)) add("irreversible", "a later apply cannot undo this step");
  return legend;
}

}  // namespace

std::string tags_of(const Step& step) {
  std::vector<std::string> tags;
  if (step.risk == Risk::quorum || step.risk == Risk::data_plane) tags.emplace_back(to_string(step.risk));
  if (step.irreversible) tags.emplace_back("irreversible");
  return tags.empty() ? "" : '[' + join(tags, ", ") + ']';
}

std::string tagged_title(const Step& step) {
  const std::string tags = tags_of(step);
  return one_line(step.title) + (tags.empty() ? "" : ' ' + tags);
}

std::string waves_text(const Plan& plan, const Style& style) {
  const std::vector<Group> groups = groups_of(plan);
  std::size_t hosts = 0;
  for (const Group& group : groups) hosts = std::max(hosts, width_of(hosts_text(group, style)));
  std::string text;
  const Group* last = nullptr;
  for (const Group& group : groups) {
    const bool same_wave = last != nullptr && last->wave == group.wave;
    std::string number = same_wave ? "" : std::to_string(group.wave + 1);
    if (!group.reasons.empty() && (!same_wave || last->reasons != group.reasons)) {
      text += hanging(fmt::format("  {:>3}  ", number),
                      fmt::format("after {}, because {}:", group.wave, one_line(join(group.reasons, "; "))),
                      style, Tone::dim);
      number.clear();
    }
    std::string title = group.title;
    if (group.at_a_time > 0)
      title += group.at_a_time == 1 ? ", one at a time" : fmt::format(", {} at a time", group.at_a_time);
    text +=
        hanging(fmt::format("  {:>3}    {}  ", number, pad(hosts_text(group, style), hosts)), title, style);
    last = &group;
  }
  return text;
}

Section steps_in_detail(const Plan& plan, const std::string& title) {
  std::map<std::string, std::size_t> numbers;
  for (const Step& step : plan.steps) numbers.emplace(step.id, numbers.size() + 1);
  List steps;
  for (const Step& step : plan.steps) steps.items.push_back(step_item(step, numbers));
  const List legend = legend_of(plan);
  return {.title = title,
          .blocks = {std::move(steps), Listing{legend.items.empty() ? "" : "\n"}, legend},
          .is_detail = true};
}

}  // namespace kiln::render
