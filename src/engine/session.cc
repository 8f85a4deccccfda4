#include "engine/session.h"

#include <utility>

#include "engine/observer.h"
#include "engine/safety/lease_self.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

/// How each node is reached, for the journal.
std::map<std::string, std::string> ways(const Desired& desired) {
  std::map<std::string, std::string> ways;
  for (const auto& [name, node] : desired.nodes)
    if (!node.out_of_reach)
      ways[name] = node.ssh.local ? node.address : resources::entry_of(node, desired.ssh).text();
  return ways;
}

}  // namespace

Session::Session(const Desired& desired, Machine machine, Events& events, const Limits& limits)
    : desired_(desired),
      machine_(std::move(machine)),
      authority_(desired.ca, machine_.files, machine_.random, machine_.clock),
      transport_(machine_.make_transport(desired, authority_)),
      limits_(limits),
      seams_{*transport_, machine_.clock, machine_.random, events, machine_.history} {
  if (machine_.traffic)
    seams_.traffic = [this](const RunInput& input, const Unavailable& unavailable,
                            std::vector<StepReport>& reports) {
      machine_.traffic(input, unavailable, seams_, limits_, reports);
    };
  // A node that the user has allowed is reached with the settings of [ssh].
  seams_.history.way_to_former = [this](const std::string& node, const std::string& address) {
    const auto way = machine_.history.way_to_former(node, address);
    const auto answered = may_contact_.find(address);
    return !way && answered != may_contact_.end() && answered->second ? std::optional(desired_.ssh) : way;
  };
}

std::optional<LeaseRefusal> Session::take_lease(LeaseSelf self, const Desired& desired, Duration patience,
                                                const std::function<void(const Lease&)>& waiting,
                                                bool force) {
  self.run = machine_.random.uuid().text();
  auto lease = std::make_unique<HeldLease>(
      std::move(self), desired,
      HeldLease::Means{*transport_, machine_.clock, waiter_, limits_.parallel_hosts});
  std::unique_ptr<Stop> stop = listen();
  if (auto refusal = lease->take(patience, stop->asked(), waiting, force)) return refusal;
  stop_ = std::move(stop);
  lease_ = std::move(lease);
  leased_ = std::make_unique<LeasedTransport>(*transport_, *lease_);
  renewal_ = std::make_unique<Repeated>(HeldLease::kRenewEvery, [lease = lease_.get()] { lease->renew(); });
  return std::nullopt;
}

LeaseSelf Session::self(const std::string& command) const {
  LeaseSelf self = this_process();
  self.lease.kiln = machine_.version;
  self.lease.command = command;
  return self;
}

Seams Session::under_lease(transport::Transport* wrapped) {
  transport::Transport& acting = wrapped ? *wrapped : leased_ ? *leased_ : *transport_;
  return {acting, seams_.clock, seams_.random, seams_.events, seams_.history, seams_.traffic, seams_.discard};
}

bool Session::ask_for_ways(const Desired& planned, Observer& observer) {
  bool more = false;
  for (const auto& [name, node] : planned.nodes) {
    if (!node.out_of_reach || may_contact_.contains(node.address)) continue;
    const bool may = observer.may_contact(node);
    may_contact_[node.address] = may;
    more = more || may;
  }
  return more;
}

Result<std::unique_ptr<Journal>> Session::open_journal(const Desired& planned) {
  if (!machine_.journal) return std::unexpected(machine_.journal.error());
  if (desired_.audit.enabled && !audit_) audit_ = std::make_unique<SystemAuditLog>();
  auto journal = Journal::open(*machine_.journal, machine_.clock, machine_.random, audit_.get(),
                               user_at_host(), ways(planned));
  if (journal) note_whether_audited();
  return journal;
}

void Session::audit(const SecurityEvent& event) {
  if (desired_.audit.enabled) SystemAuditLog().write(to_text(event, "-"));
}

void Session::note_whether_audited() {
  const std::string told = *machine_.journal + ".unaudited";
  if (desired_.audit.enabled != files().is_there(told)) return;
  SystemAuditLog().write(to_text({"SYS",
                                  desired_.audit.enabled ? "sys_monitor_enabled" : "sys_monitor_disabled",
                                  {{"node", kController}, {"by", user_at_host()}}},
                                 "-"));
  static_cast<void>(desired_.audit.enabled ? files().remove(told)
                                           : files().write(told, "", 0600));  // or it is told again
}

}  // namespace kiln::engine
