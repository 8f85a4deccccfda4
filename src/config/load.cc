#include "config/load.h"

#include <algorithm>
#include <array>
#include <memory>
#include <ranges>
#include <string_view>
#include <utility>

#include "base/assert.h"
#include "config/chassis_digest.h"
#include "config/checks/anchors.h"
#include "config/checks/check.h"
#include "config/checks/logical_network.h"
#include "config/checks/package_files.h"
#include "config/decoding/decode.h"
#include "config/include.h"
#include "config/modules/findings.h"
#include "config/paths.h"
#include "config/pins_file.h"
#include "config/provider_files.h"
#include "config/source_files.h"
#include "config/sugar/expand.h"
#include "config/sugar/kept_addresses.h"
#include "config/sugar/range.h"
#include "config/sugar/shorthands.h"
#include "config/syntax/invisible.h"
#include "config/syntax/read.h"
#include "config/syntax/scan.h"
#include "config/without_networks.h"

namespace kiln::config {
namespace {

/// Findings that something is not there, or that rest on a default.
constexpr std::array<std::string_view, 10> kOfWhatIsMissing = {
    "encap-mismatch", "leaf-outlives-ca", "missing-key",      "missing-passphrase", "no-central-at-work",
    "no-nodes",       "ping-without-ip",  "port-without-mac", "too-few-nodes",      "unknown-reference"};

/// What is missing may be in what could not be read. It is kept if no other error says why that could not be.
void forget_what_is_missing(Diags& diags, const Diags& of_reading) {
  Diags kept;
  for (const Diag& diag : diags.all())
    if (std::ranges::find(kOfWhatIsMissing, diag.slug) == kOfWhatIsMissing.end()) kept.add(diag);
  diags = kept.has_errors() ? kept : of_reading;
}

/// The files of an earlier load, without their logical networks. Nothing is read again: a file may be a pipe.
class BlankedSources : public ReadOnlyFiles {
 public:
  BlankedSources(const SourceTexts& sources, const FileIo& documents)
      : sources_(sources), documents_(documents) {}

  Result<std::string> read(const std::string& path) const override {
    const auto found = sources_.find(path);
    if (found == sources_.end() || found->second.size() > kLargestFile)
      return fail(ErrorCode::failed, path + " was not read completely");
    return blank_networks(found->second);
  }
  std::vector<std::string> match(const std::string& pattern) const override {
    return documents_.match(pattern);
  }

 private:
  const SourceTexts& sources_;
  const FileIo& documents_;
};

bool derives_macs(const Desired& desired) {
  return std::ranges::any_of(kPinTables, [&](const PinTable& table) {
    return std::ranges::any_of(desired.rows_of(table.kind()) | std::views::values, &RowSpec::derives_mac);
  });
}

enum class Networks { loaded, dropped };

Loaded load_documents(const std::string& path, const FileIo& files, const FileIo& documents,
                      Networks networks, int defaults_version = kCurrentDefaults) {
  Loaded loaded;
  // Without its networks, a module that has nothing else is empty, and its errors are theirs.
  Document document =
      read_document(path, documents, loaded.diags,
                    networks == Networks::dropped ? EmptyModules::skipped : EmptyModules::checked);
  const Diags of_reading = loaded.diags;
  // What is not in the tree has an error, and so has each name that is defined twice.
  if (document.root) {
    if (networks == Networks::dropped) drop_networks(*document.root);
    Decoded decoded = decode(*document.root, loaded.diags);
    // The podman networks of nodes name switches, which are then unknown.
    if (networks == Networks::dropped)
      std::erase_if(decoded.references, [](const Reference& to) { return to.table == "switches"; });
    // Every key is known and every value has its normal form, or an error says so.
    Desired& desired = decoded.desired;
    desired.chassis_digest = chassis_digest(*document.root);
    desired.node_digests = node_digests(*document.root);
    document.root.reset();  // the expansion can use its memory
    desired.defaults_version = defaults_version;
    if (!desired.ca.places.has("dir")) desired.ca.dir = absolute_path(desired.ca.dir, path);
    find_package_files(desired.packages, files, loaded.diags);
    read_anchors(desired.ca, desired.safety, files, loaded.diags);
    if (networks == Networks::loaded) desired.pins = read_pins(document, documents, loaded.diags);
    check(decoded, document.sources, loaded.diags);
    // The tables fit each other, or an error says so.
    if (!loaded.diags.has_errors()) expand(desired, {}, loaded.diags);
    if (!loaded.diags.has_errors()) check_stale_pins(desired, loaded.diags);
    if (!loaded.diags.has_errors()) check_logical_network(desired, document.sources, loaded.diags);
    if (!loaded.diags.has_errors() && !desired.provider.nodes.empty())
      desired.provider.files = provider_files(desired);
    // What keys stand for is there as rows and bridges.
    desired.files = document.files;
    desired.includes = document.includes;
    if (!desired.unexpanded &&
        ((derives_macs(desired) && uses_shorthands(desired)) || desired.newest_default > kFirstDefaults))
      desired.sources = std::make_shared<const TextMap>(document.sources);
    std::erase_if(desired.nodes, [&](const auto& named) {
      const bool dead = named.second.state == "dead";
      if (dead) desired.dead.insert(named);
      return dead;
    });
    // Nobody is asked on a node that is dead, but whether it is.
    if (!loaded.diags.has_errors()) loaded.desired = std::move(desired);
  }
  if (!document.whole) forget_what_is_missing(loaded.diags, of_reading);
  say_once(document.ranges, loaded.diags);
  loaded.sources = std::move(document.sources);
  loaded.diags.sort();
  name_invisible_characters(loaded.sources, loaded.diags);
  return loaded;
}

}  // namespace

Loaded load(const std::string& path, const FileIo& files) {
  return load(path, files, files);
}

Loaded load(const std::string& path, const FileIo& files, const FileIo& documents, int defaults_version) {
  return load_documents(path, files, documents, Networks::loaded, defaults_version);
}

Desired decode_again(const Desired& desired) {
  Diags reported_at_load;
  const Document document =
      read_document(desired.files.front(), SourceFiles(*desired.sources), reported_at_load);
  KILN_ASSERT(document.root && document.whole);
  Desired decoded = decode(*document.root, reported_at_load).desired;
  decoded.defaults_version = desired.defaults_version;
  decoded.pins = desired.pins;
  return decoded;
}

Loaded load_despite_networks(const std::string& path, const FileIo& files, const FileIo& documents) {
  Loaded loaded = load(path, files, documents);
  if (loaded.desired) return loaded;
  loaded.desired =
      load_documents(path, files, BlankedSources(loaded.sources, documents), Networks::dropped).desired;
  if (!loaded.desired) return loaded;
  const Diags found = std::exchange(loaded.diags, {});
  const Diags shown = merge_instance_findings(found);
  for (const Diag& diag : shown.all())
    if (diag.severity == Severity::error) loaded.desired->network_errors.push_back(diag);
  for (Diag diag : found.all()) {
    diag.severity = Severity::warning;
    loaded.diags.add(std::move(diag));
  }
  KILN_ASSERT(!loaded.desired->network_errors.empty());  // or a plan would delete the networks
  return loaded;
}

}  // namespace kiln::config
