#include "checks/workloads.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "base/quote.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/probe_pl_page.h"
#include "checks/probes/expand.h"
#include "config/checks/check_traffic.h"

namespace kiln::checks {
namespace {

/// A denied pair takes four seconds, for all its services at once.
constexpr std::size_t kMostWorkloadPairs = 16;
constexpr std::size_t kMostWorkloadServices = 64;
constexpr Duration kScriptTimeout = std::chrono::seconds(60);

/// The keys of the ports that the selectors name. Returns nothing if one is an address, `*` or unmanaged.
std::optional<std::set<std::string>> named_ports(const std::vector<std::string>& texts,
                                                 const Desired& desired) {
  std::set<std::string> ports;
  for (const std::string& text : texts) {
    const Selector selector = Selector::parse(text);
    if (!config::is_defined(selector, desired)) return std::nullopt;
    if (selector.kind == Selector::Kind::workload) {
      ports.insert(desired.workloads.at(selector.name).port);
    } else if (selector.kind == Selector::Kind::port) {
      ports.insert(selector.name);
    } else if (selector.kind == Selector::Kind::group) {
      const std::vector<std::string>& members =
          desired.find(catalog::port_group(), selector.name)->texts("ports");
      ports.insert(members.begin(), members.end());
    } else if (selector.kind == Selector::Kind::whole_switch) {
      for (const RowSpec* const port : desired.rows_in(
               *desired.find(catalog::logical_switch(), selector.name), catalog::logical_switch_port()))
        if (port->text("type") != "router" && port->text("type") != "localnet") ports.insert(port->key());
    } else {
      return std::nullopt;
    }
  }
  return ports;
}

using Answers = std::map<std::string, std::string>;

Result<Answers> run_in(const WorkloadSpec& workload, std::vector<std::string> arguments,
                       const std::vector<Service>& services, transport::Transport& transport) {
  arguments.insert(arguments.begin(), {"netns", "exec", workload.name, "perl", "-e", page::probe_pl});
  for (const Service& service : services) arguments.push_back(service.text());
  KILN_TRY_ASSIGN(const transport::Ended ended,
                  transport.run(workload.node, "ip" + quote_words(arguments), kScriptTimeout));
  if (ended.exit_code != 0)
    return fail(ErrorCode::failed, fmt::format("cannot probe from workload {} on {}: {}", workload.name,
                                               workload.node, trim(ended.errors)));
  Answers answers;
  for (const std::string& line : split(ended.output, '\n'))
    if (const std::size_t blank = line.find(' '); blank != std::string::npos)
      answers[line.substr(0, blank)] = line.substr(blank + 1);
  return answers;
}

std::string address_text(const WorkloadSpec& workload) {
  return Prefix::parse(workload.ip)->address.text();
}

Result<Answers> send_from(const WorkloadSpec& from, const WorkloadSpec& to,
                          const std::vector<Service>& services, const Answers& listener,
                          transport::Transport& transport) {
  std::vector<std::string> taken;
  for (const Service& service : services)
    if (listener.contains(service.text())) taken.push_back(service.text());
  const bool is_direct =
      from.gateway.empty() || Prefix::parse(from.ip)->contains(Prefix::parse(to.ip)->address);
  return run_in(from,
                {"send", address_text(from), address_text(to), is_direct ? address_text(to) : from.gateway,
                 join(taken, ",")},
                services, transport);
}

Result<> probe_pair(const WorkloadSpec& from, const WorkloadSpec& to, const WorkloadCheck& check,
                    const Answers& listener, transport::Transport& transport, WorkloadResult& result) {
  constexpr int kRounds = 3;  // a port that was just bound may need a moment
  std::vector<Service> open = check.services;
  Answers answers;
  for (int round = 0; round < (check.expects_allow ? kRounds : 1) && !open.empty(); ++round) {
    KILN_TRY_ASSIGN(answers, send_from(from, to, open, listener, transport));
    std::erase_if(open, [&](const Service& service) {
      const std::string& answer = answers[service.text()];
      return check.expects_allow ? answer == "yes"
                                 : answer == "refused" || answer == "silent" || answer == "stalled";
    });
  }
  for (const Service& service : open) {
    const std::string& answer = answers[service.text()];
    result.is_disproved = result.is_disproved || answer == "yes" || answer == "refused" ||
                          answer == "silent" || answer == "stalled";
    result.failures.push_back(fmt::format(
        "{} -> {} {}: {}", from.name, to.name, service.text(),
        answer == "yes"       ? "allowed"
        : answer == "refused" ? "denied: the connection was rejected"
        : answer == "silent"  ? "denied: no reply came back"
        : answer == "stalled" ? "denied: the connection opened, but carried no data"
                              : "undecided: " + (answer.empty() ? "the probe gave no result" : answer)));
  }
  if (check.expects_allow || !open.empty()) return {};
  // Silence is a denial only between two workloads that are both connected.
  KILN_TRY_ASSIGN(Answers back, send_from(to, from, {}, {}, transport));
  if (answers["link"] != "yes" || back["link"] != "yes")
    result.undecided = (answers["link"] != "yes" ? from : to).name + " gets no answer from its next hop";
  return {};
}

}  // namespace

std::optional<WorkloadCheck> between_workloads(const TrafficSpec& traffic, const Desired& desired) {
  if (traffic.dhcp || !traffic.resolve.empty() || traffic.size) return std::nullopt;
  auto sources = named_ports(traffic.from, desired);
  auto targets = named_ports(traffic.to, desired);
  if (!sources || !targets) return std::nullopt;
  for (const std::string& text : traffic.except) {
    const auto left_out = named_ports({text}, desired);
    if (!left_out) return std::nullopt;
    const auto is_left_out = [&](const std::string& port) { return left_out->contains(port); };
    apply_exception(*sources, *targets, false, false,
                    [&](std::set<std::string>& ports) { return std::erase_if(ports, is_left_out) > 0; });
  }
  if (sources->size() * targets->size() > kMostWorkloadPairs) return std::nullopt;
  std::map<std::string, const WorkloadSpec*> by_port;
  for (const auto& [name, workload] : desired.workloads)
    if (Prefix::parse(workload.ip) && workload.has_namespace()) by_port[workload.port] = &workload;
  WorkloadCheck check{{}, {}, traffic.expects_allow()};
  for (const std::string& source : *sources)
    for (const std::string& target : *targets) {
      if (!by_port.contains(source) || !by_port.contains(target) ||
          by_port[source]->ip.contains(':') != by_port[target]->ip.contains(':') ||
          (traffic.icmp && !traffic.pings(by_port[source]->ip.contains(':'))))
        return std::nullopt;
      if (source != target) check.pairs.emplace_back(by_port[source], by_port[target]);
    }
  std::set<Service> services;
  for (const auto& [protocol, ranges] :
       {std::pair(Protocol::tcp, &traffic.tcp), std::pair(Protocol::udp, &traffic.udp)})
    for (const PortRange& range : *ranges)
      for (int port = range.first; port <= range.last && services.size() <= kMostWorkloadServices; ++port)
        services.insert({protocol, port});
  if (traffic.icmp) services.insert(Service{});
  check.services.assign(services.begin(), services.end());
  return check.pairs.empty() || services.size() > kMostWorkloadServices ? std::nullopt : std::optional(check);
}

Result<WorkloadResult> probe_workloads(const WorkloadCheck& check, transport::Transport& transport) {
  WorkloadResult result;
  for (const auto& [from, to] : check.pairs) {
    KILN_TRY_ASSIGN(Answers listener, run_in(*to, {"listen", address_text(*to)}, check.services, transport));
    const auto taken = std::ranges::find_if(check.services, [&](const Service& service) {
      return service.protocol == Protocol::udp && listener.contains(service.text());
    });
    Result<> probed;
    if (taken == check.services.end())
      probed = probe_pair(*from, *to, check, listener, transport, result);
    else
      result.undecided = "another program in " + to->name + " uses " + taken->text();
    // The next listener needs the ports, so this waits until the process has closed them.
    KILN_TRY(transport.run(
        to->node,
        fmt::format("while grep -qs kiln-check-listener /proc/{0}/cmdline; do kill {0}; sleep 0.02; done",
                    quote(listener["pid"])),
        kScriptTimeout));
    KILN_TRY(std::move(probed));
    if (!result.undecided.empty()) break;
  }
  return result;
}

}  // namespace kiln::checks
