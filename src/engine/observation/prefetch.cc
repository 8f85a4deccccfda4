#include "engine/observation/prefetch.h"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/assert.h"
#include "base/heap.h"
#include "config/checks/identities.h"
#include "config/load.h"
#include "config/pins_file.h"
#include "config/syntax/scan.h"
#include "config/without_networks.h"
#include "engine/observation/pending.h"
#include "health/tunnel_summary.h"
#include "transport/prefetched.h"

namespace kiln::engine {
namespace {

/// Below this size, a prefetch saves less time than it costs.
constexpr std::size_t kLargeConfiguration = std::size_t{256} << 10;

/// The files as they are, except that `read_document` reads the configuration.
class DocumentView : public FileIo {
 public:
  using Read = std::function<Result<std::string>(const std::string& path, std::size_t most, Takes takes)>;
  DocumentView(FileIo& disk, Read read_document) : disk_(disk), read_document_(std::move(read_document)) {}

  Result<std::string> read(const std::string& path) const override { return disk_.read(path); }
  Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const override {
    // Certificates and keys are read with a lower limit.
    return most > config::kLargestFile ? read_document_(path, most, takes)
                                       : disk_.read_start(path, most, takes);
  }
  Result<> write(const std::string& path, const std::string& content, unsigned mode) override {
    return disk_.write(path, content, mode);
  }
  Result<> remove(const std::string& path) override { return disk_.remove(path); }
  std::vector<std::string> match(const std::string& pattern) const override { return disk_.match(pattern); }

 private:
  FileIo& disk_;
  Read read_document_;
};

bool may_prefetch(const Desired& desired, const FileIo& files) {
  if (desired.git.wants_signature() || !desired.pauses.empty()) return false;
  // A prefetch would keep the rows of all tunnels, of which a fleet has too many.
  if (desired.nodes.size() >= health::kFewestPortsToSummarise) return false;
  Diags diags;
  config::check_identities(desired, files, diags);
  return !diags.has_errors() && (desired.mode() == Mode::hosts || desired.mode() == Mode::northbound);
}

/// The transport is created before the session that has the signer. Looks at hosts do not use it.
struct LateSigner : transport::Signer {
  transport::Signer* target = nullptr;

  transport::Signer& signer() const {
    KILN_ASSERT(target != nullptr);
    return *target;
  }

  Result<std::string> sign(const std::string& request, const pki::CertificateShape& shape) override {
    return signer().sign(request, shape);
  }
  Result<std::string> trust() override { return signer().trust(); }
  Result<bool> create(const CreateAuthority& action) override { return signer().create(action); }
  Result<std::string_view> secret(const std::string& reference) override {
    return signer().secret(reference);
  }
  Result<std::string_view> password(const std::string& reference) override {
    return signer().password(reference);
  }
  Result<bool> renew(const RenewAuthority& action) override { return signer().renew(action); }
};

struct Prefetcher {
  PrefetchMeans means;
  std::map<std::string, std::string> texts = {};  ///< Both loads must see the same text of each file.
  std::size_t bytes = 0;
  bool is_tried = false;
  std::optional<RunInput> reduced = {};
  LateSigner signer = {};
  std::unique_ptr<transport::Transport> transport = {};

  Result<std::string> read_once(const std::string& path, std::size_t most, FileIo::Takes takes) {
    if (const auto known = texts.find(path); known != texts.end()) return known->second;
    KILN_TRY_ASSIGN(std::string text, means.files.read_start(path, most, takes));
    bytes += text.size();
    return texts[path] = std::move(text);
  }

  void start() {
    const DocumentView documents(
        means.files,
        [this](const std::string& path, std::size_t most, FileIo::Takes takes) -> Result<std::string> {
          if (path == config::pins_path(means.file)) return config::pins_text({});
          KILN_TRY_ASSIGN(const std::string text, read_once(path, most, takes));
          std::optional<std::string> kept = config::without_networks(text);
          if (!kept) return fail(ErrorCode::failed, "it has a multi-line string");
          return std::move(*kept);
        });
    std::optional<Desired> desired = config::load(means.file, means.files, documents).desired;
    if (!desired || !may_prefetch(*desired, means.files)) return;
    if (means.in_pipeline && desired->git.places.self.known()) return;  // needs a clean commit
    const RunInput& input = reduced.emplace(std::move(*desired));
    const auto inspect = [this, &input](transport::Transport& hosts) {
      IgnoredEvents events;
      Seams seams{.transport = hosts, .clock = means.clock, .random = means.random, .events = events};
      std::vector<Probe> probes = plan_probes(input);
      // Other local probes may need the signer. This one has the time with which the hosts' clocks are
      // compared.
      std::erase_if(probes, [](const Probe& probe) {
        return probe.host == kController && !std::holds_alternative<HostLook>(probe.look);
      });
      observe(input, probes, seams, means.limits);
    };
    transport = transport::with_prefetch(means.make_transport(input, signer, means.files), inspect);
  }
};

}  // namespace

MakeTransport prefetch(PrefetchMeans means, const std::function<const Desired*(FileIo&)>& load) {
  const auto state = std::make_shared<Prefetcher>(Prefetcher{std::move(means)});
  DocumentView documents(state->means.files,
                         [&](const std::string& path, std::size_t most, FileIo::Takes takes) {
                           Result<std::string> text = state->read_once(path, most, takes);
                           if (state->bytes >= kLargeConfiguration && !std::exchange(state->is_tried, true))
                             state->start();
                           if (state->is_tried) state->texts.erase(path);
                           return text;
                         });
  const Desired* const loaded = load(documents);
  state->texts.clear();
  if (state->is_tried) release_free_memory();  // the tree of the TOML, before the rows arrive
  // A pattern may have matched other files the second time.
  if (loaded == nullptr || (state->reduced && state->reduced->files != loaded->files))
    state->transport.reset();
  return [state](const Desired& desired, transport::Signer& signer, FileIo& files) {
    if (!state->transport) return state->means.make_transport(desired, signer, files);
    state->signer.target = &signer;
    return std::move(state->transport);
  };
}

}  // namespace kiln::engine
