#include "transport/no_link.h"

#include <utility>

namespace kiln::transport {
namespace {

class NoLink : public HostLink {
 public:
  explicit NoLink(Error why) : why_(std::move(why)) {}

  Result<Ended> run(const std::string& /*script*/, Timeouts /*timeouts*/) override {
    return std::unexpected(why_);
  }
  Result<Ended> run_beside(const std::string& /*script*/, Duration /*timeout*/) override {
    return std::unexpected(why_);
  }
  Result<Ended> run_into(const std::string& /*script*/, int /*output*/, Duration /*timeout*/) override {
    return std::unexpected(why_);
  }
  Result<std::unique_ptr<ovsdb::Client>> connect(Database /*database*/, Duration /*timeout*/) override {
    return std::unexpected(why_);
  }

 private:
  Error why_;
};

}  // namespace

std::unique_ptr<HostLink> make_no_link(Error why) {
  return std::make_unique<NoLink>(std::move(why));
}

}  // namespace kiln::transport
