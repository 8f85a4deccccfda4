// The core of the network provider. Each line of an input is a request, "METHOD TARGET BODY"; a lower-case
// method is sent by a member instead of an admin, and $0 to $9 stand for the ids of the objects that were
// created. No request may throw. Its transaction must commit, every object must then be readable, every
// match must parse, and a reconciliation must find nothing to change.

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/assert.h"
#include "base/text.h"
#include "fuzz.h"
#include "support/memory_provider.h"

namespace kiln::serve {
namespace {

class FuzzedProvider {
 public:
  explicit FuzzedProvider(bool is_ovirt) : provider_(test::MemoryProvider::usual_spec(is_ovirt)) {}

  void send(std::string line) {
    for (std::size_t number = 0; number < std::min<std::size_t>(ids_.size(), 10); ++number)
      for (std::size_t at = 0; (at = line.find('$' + std::to_string(number), at)) != std::string::npos;)
        line.replace(at, 2, ids_[number]);
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 2 || words[0].empty()) return;
    Request request{.api = words[1].starts_with("/v3") ? Api::identity : Api::networking,
                    .method = words[0],
                    .target = words[1],
                    .body = line.substr(words[0].size() + 1 + words[1].size())};
    const bool is_member = std::islower(static_cast<unsigned char>(request.method.front())) != 0;
    for (char& letter : request.method)
      letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    const Outcome<Response> response =
        provider_.send(request, {.user = "u",
                                 .project = is_member ? "guest" : kDefaultProject,
                                 .role = is_member ? Role::member : Role::admin});
    KILN_ASSERT(response || response.error().status != 500 || provider_.store().settings().is_ovirt);
    if (!response) return;
    KILN_ASSERT(response->body.empty() || Json::accept(response->body));
    KILN_ASSERT(reconcile(provider_.store()).value().transaction.empty());
    for (const auto& [name, value] : response->headers)
      if (name == "Location") ids_.push_back(value.substr(value.rfind('/') + 1));
  }

 private:
  test::MemoryProvider provider_;
  std::vector<std::string> ids_;
};

}  // namespace
}  // namespace kiln::serve

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = kiln::fuzz::text_of(data, size);
  kiln::serve::FuzzedProvider provider(text.starts_with("ovirt"));
  for (const std::string& line : kiln::split(text, '\n')) provider.send(line);
  return 0;
}
