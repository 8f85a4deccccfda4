#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "base/json_text.h"
#include "checks/probes/probe.h"
#include "checks/run.h"
#include "checks/testbed/load_rows.h"
#include "checks/testbed/testbed.h"
#include "checks/trace.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "cli/testbeds.h"
#include "render/test/test_json.h"
#include "render/test/test_text.h"

namespace kiln::cli {
namespace {

/// `live` receives the rows that the testbed refers to.
Result<std::unique_ptr<checks::Testbed>> testbed_for_trace(const Desired& desired, const Desired& simulated,
                                                           const Arguments& arguments, World& world,
                                                           Screen& screen,
                                                           std::optional<checks::LiveRows>& live) {
  if (reads_live_rows(arguments)) {
    Session session(desired, world, arguments, screen);
    KILN_TRY_ASSIGN(live, engine::read_live_rows(desired, session.seams(), session.limits()));
  }
  KILN_TRY_ASSIGN(const checks::TestbedOptions options,
                  testbed_options(live ? live->release : desired.packages.ovn, arguments, world, screen));
  KILN_TRY_ASSIGN(auto testbed,
                  checks::Testbed::prepare({simulated, live ? &*live : nullptr, !live}, options));
  KILN_TRY(check_down(arguments, testbed->network()));
  KILN_TRY(testbed->start());
  return testbed;
}

ExitCode run_trace(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<checks::Service> service = checks::Service::parse(arguments.operands[2]);
  if (!service)
    return screen.fail(ExitCode::usage,
                       '`' + arguments.operands[2] + "` is not a service: write tcp/PORT, udp/PORT or icmp");
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  std::optional<checks::LiveRows> live;
  const Desired& desired = wanted->desired;
  const std::optional<Desired> simulated = with_simulated_workloads(*wanted);
  const auto testbed =
      testbed_for_trace(desired, simulated ? *simulated : desired, arguments, world, screen, live);
  if (!testbed) return screen.fail(ExitCode::failed, testbed.error().text());
  const Result<checks::Trace> result = checks::trace(
      arguments.operands[0], arguments.operands[1], *service,
      arguments.ipv4 == arguments.ipv6 ? std::nullopt : std::optional(arguments.ipv6), **testbed);
  if (!result)
    return screen.fail(result.error().code() == ErrorCode::not_found ? ExitCode::usage : ExitCode::failed,
                       result.error().text());
  if (const auto rejected = (*testbed)->rejected_rows(); rejected)
    for (const health::RejectedRow& row : *rejected)
      screen.talk("warning: OVN rejects " + render::rejection_text(row) + '\n');
  const std::string about =
      std::string(arguments.sandbox ? "on a copy of the northbound database of the sandbox"
                  : arguments.live  ? "on a sandbox copy of the live northbound database"
                                    : "on the configuration") +
      ", with OVN " + (*testbed)->version();
  screen.result([&] { return render::trace_text(*result, about, screen.out_style()); },
                [&] { return json_text(render::trace_json(*result)); });
  return result->outcome.verdict == checks::Verdict::unknown ? ExitCode::failed : ExitCode::done;
}

}  // namespace

CommandSpec trace_command() {
  return {
      .name = "trace",
      .group = CommandGroup::inspect,
      .summary = "show the path of one connection and the rule that decides it",
      .detail =
          "FROM and TO are a port such as db/db1, a workload or an IP address. SERVICE is tcp/PORT, udp/PORT "
          "or icmp.\n\n"
          "Sends a request and its reply through a temporary OVN on this machine, and lists the switches, "
          "ACLs, routers, routes, NAT rules and load balancers that they pass. It also tries the other "
          "addresses that a check between FROM and TO covers, and shows each verdict that differs. Exits "
          "with 0 whether the first connection is allowed or denied, and with 1 if kiln cannot decide it.\n\n"
          "With --live or --sandbox, it uses a copy of that northbound database instead of the "
          "configuration.",
      .example = "kiln trace web/web1 db/db1 tcp/5432",
      .takes_file = true,
      .options = {{"-4,--ipv4", "", "try only IPv4 addresses", &Arguments::ipv4},
                  {"-6,--ipv6", "", "try only IPv6 addresses", &Arguments::ipv6},
                  kDown,
                  kOvn,
                  kRevision},
      .sources = "local|live|sandbox",
      .formats = "text|json",
      .beside_sandbox = "--live",
      .operands = "FROM TO SERVICE",
      .run = run_trace};
}

}  // namespace kiln::cli
