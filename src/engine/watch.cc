#include "engine/watch.h"

#include "base/text.h"
#include "base/time_span.h"
#include "engine/credentials/secret_source.h"
#include "model/lease.h"
#include "pki/digest.h"
#include "transport/run_script.h"

namespace kiln::engine {
namespace {

Result<> post_json(std::string_view url, const std::string& json, const Tools& tools) {
  if (url.find_first_of("\"\\\n\r") != std::string_view::npos)
    return fail(ErrorCode::malformed, "not a valid URL");
  KILN_TRY_ASSIGN(const std::string body, tools.put("body.json", json));
  KILN_TRY_ASSIGN(const std::string code,
                  tools.run({"curl", "--disable", "--silent", "--show-error", "--globoff", "--proto",
                             "=http,https", "--max-time", "20", "--output", "/dev/null", "--write-out",
                             "%{http_code}", "--json", '@' + body, "--config", "-"},
                            "url = \"" + std::string(url) + "\"\n"));
  return code.starts_with('2') ? Result<>()
                               : fail(ErrorCode::failed, "the server responded with HTTP status " + code);
}

}  // namespace

std::string_view Watched::result() const {
  if (!errors.empty() || !left) return "failed";
  return left->empty() && troubles.empty() ? "ok" : "attention";
}

std::string Watched::state_digest() const {
  std::string state = commit + '\n' + join(notes, "\n");
  for (const std::string& error : errors) state += '\n' + error.substr(0, error.find(':'));
  for (const Finding& trouble : troubles) state += "\n!" + trouble.resource.text();
  if (left)
    for (const Judged& one : *left)
      state += '\n' + one.change.id.text() + std::string(to_string(one.of)) + (one.is_contested ? "!" : "");
  return pki::sha256(state);
}

Result<std::string> elect_watcher(GlobalKeys& keys, const std::string& self, Duration term, TimePoint now) {
  const auto who = [](const std::string& claim) { return claim.substr(claim.find(' ') + 1, 5000); };
  KILN_TRY_ASSIGN(TextMap seen, keys.read());
  const std::string claim = seen[kWatcherKey];
  const auto until = read_utc(claim.substr(0, claim.find(' ')));
  // One that goes far beyond a term is of a clock that was wrong.
  if (until && *until > now && *until < now + 2 * term && who(claim) != self) return who(claim);
  KILN_TRY(keys.swap(kWatcherKey, claim, format_utc(now + term) + ' ' + self));
  KILN_TRY_ASSIGN(seen, keys.read());
  return who(seen[kWatcherKey]);
}

void resign_watcher(GlobalKeys& keys, const std::string& self) {
  if (Result<TextMap> seen = keys.read(); seen && (*seen)[kWatcherKey].ends_with(' ' + self))
    static_cast<void>(keys.swap(kWatcherKey, (*seen)[kWatcherKey], ""));  // or its term ends
}

std::string last_writer(const Change& change, const Desired& desired, transport::Transport& transport,
                        Duration timeout) {
  const bool of_row = change.host == kCluster;
  const std::vector<HostName> hosts =
      of_row ? Cluster(desired, transport, timeout).find(Database::northbound).usable
             : std::vector{change.host};
  std::string word(change.id.own_name());
  for (const AttributeChange& attribute : change.attributes)
    if (change.verb == Verb::update && attribute_kind(attribute.path) == AttributeKind::key)
      word = attribute.path.substr(attribute.path.find(':') + 1);
  if (hosts.empty() || hosts.front() == kCluster || word == change.host) return "";
  const auto ended = transport.run(
      hosts.front(),
      transport::last_writer_script(of_row ? Database::northbound : Database::open_vswitch, word), timeout);
  return ended ? std::string(trim(ended->output)) : "";
}

Result<> notify(const NotifySpec& spec, const std::string& json, const Tools& tools, const FileIo& files) {
  const Result<> open = spec.url.empty() ? Result<>() : post_json(spec.url, json, tools);
  if (spec.secret_url.value.empty()) return open;
  KILN_TRY_ASSIGN(const Secret url, read_secret(spec.secret_url, "the URL in [notify]", files));
  KILN_TRY(post_json(url.reveal(), json, tools));
  return open;
}

}  // namespace kiln::engine
