#pragma once

#include <string>
#include <vector>

#include "cli/session.h"
#include "engine/converge.h"

namespace kiln::cli {

/// What the options say beforehand of a run that is called `command`.
engine::Policy policy_of(const Arguments& arguments, const Desired& desired, const std::string& command);

/// Whoever typed the command: sees on the screen what a run does, and answers there.
class Terminal : public engine::Observer {
 public:
  /// All outlive it.
  Terminal(const Wanted& wanted, const Arguments& arguments, const World& world, Screen& screen)
      : wanted_(wanted), arguments_(arguments), world_(world), screen_(screen) {}

  void confirmed(const std::vector<Span>& places) override;
  void found(const Diags& diags) override;
  void show(const engine::Planned& planned) override;
  void show_restore(const engine::Backup& backup, const engine::RestorePlan& restore) override;
  void show_reboot(const planner::RollingReboot& reboot) override;
  void show_recovery(const planner::Recovery& recovery, Database database) override;
  void begins(const Plan& plan) override;
  void goes_on(const std::string& why) override;
  void tell(const std::string& line) override;
  bool approves(const Plan& plan) override;
  bool accepts_loss(const Plan& plan) override;
  bool may_contact(const NodeSpec& node) override;
  bool has_asked() const override { return screen_.asked() > 0; }
  /// Asks, and reports why not if the answer is no. Callers skip it with --auto-approve.
  bool agrees_to(const std::string& question);

  // The last words of a run, each with the exit code that it comes to.

  ExitCode end(const engine::Converged& run);
  ExitCode end(const engine::Refusal& refusal);
  /// `told`: troubles that stand right above it.
  ExitCode end(const Report& report, const std::vector<Finding>& told = {});
  /// Why the plan is not carried out any more. `is_result`: there will be no other.
  void show_stale(const std::string& plan_id, const std::vector<planner::Stale>& stale, bool is_result);

 protected:
  const Wanted& wanted_;
  const Arguments& arguments_;
  const World& world_;
  Screen& screen_;
  std::string question_;     ///< replaces the question of an apply, unless it is ""
  bool creates_ca_ = false;  ///< whether a plan of this run has a step that creates the CA
};

/// Tells the user to keep the files of a CA that was just created.
std::string new_ca_reminder(const CaSpec& ca);

/// `kiln COMMAND` for who types it: hosts become what is wanted.
ExitCode converge(const Wanted& wanted, const std::string& command, const Arguments& arguments, World& world,
                  Screen& screen);

}  // namespace kiln::cli
