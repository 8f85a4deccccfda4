#include "survey/support.h"

#include <algorithm>

#include "base/lower_case.h"
#include "base/text.h"
#include "engine/credentials/secret_source.h"
#include "engine/execution/runner.h"
#include "transport/run_script.h"

namespace kiln::survey {
namespace {

constexpr std::string_view kTakenOut = "[redacted]";

/// Where what may be a secret begins, or npos.
std::size_t secret_in(std::string line) {
  line = lower_case(line);
  std::size_t first = std::string::npos;
  for (const std::string_view word :
       {"password", "passphrase", "secret", "token", "authorization:", "psk=", "command =", "://"})
    if (const std::size_t at = line.find(word); at != std::string::npos)
      first = std::min(first, at + word.size());
  return first;
}

}  // namespace

TextMap collect_from_nodes(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits) {
  const std::vector<const NodeSpec*> nodes = desired.nodes_in_file_order();
  std::vector<TextMap> each(nodes.size());
  engine::ThreadRunner runner;
  engine::for_each(runner, nodes.size(), limits.parallel_hosts, [&](std::size_t at) {
    const std::string& name = nodes[at]->name;
    if (!desired.options.scope.has(name)) return;
    for (const char* part : transport::kSupportParts) {
      const auto ended = seams.transport.run(name, transport::support_script(part), std::chrono::minutes(2));
      each[at]["nodes/" + name + '/' + (ended ? part : "unknown") + ".txt"] =
          ended ? ended->output + ended->errors : ended.error().text() + '\n';
      if (!ended) return;
    }
  });
  TextMap all;
  for (TextMap& of_node : each) all.merge(of_node);
  return all;
}

Scrubber::Scrubber(const Desired& desired, const FileIo& files) {
  for (const SecretReference& reference : desired.secrets())
    if (reference.source == SecretReference::Source::command)
      secrets_.emplace_back(reference.value);
    else if (Result<Secret> secret = engine::read_secret(reference, "a secret", files))
      secrets_.push_back(std::move(*secret));
}

std::string Scrubber::scrubbed(std::string text) const {
  for (const Secret& secret : secrets_)
    for (std::size_t at = 0; (at = text.find(secret.reveal(), at)) != std::string::npos;
         at += kTakenOut.size())
      text.replace(at, secret.reveal().size(), kTakenOut);
  std::vector<std::string> lines = split(text, '\n');
  bool in_key = false;
  for (std::string& line : lines) {
    const bool of_key = in_key || line.contains("PRIVATE KEY-----");
    in_key = of_key && !line.contains("-----END");
    if (const std::size_t from = of_key ? 0 : secret_in(line); from < line.size())
      line = line.substr(0, from) + ' ' + std::string(kTakenOut);
  }
  return join(lines, "\n");
}

}  // namespace kiln::survey
