#include <fmt/format.h>

#include <charconv>

#include "base/text.h"
#include "resources/context.h"
#include "resources/host/mark.h"
#include "resources/kinds.h"
#include "resources/steps.h"

// Kind `modes/<node>`: there while a file of kiln's, a database or a socket of one is open to other users.

namespace kiln::resources {
namespace {

unsigned from_octal(const std::string& digits) {
  unsigned bits = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), bits, 8);
  return bits;
}

struct TooOpen {
  SetMode now;
  SetMode right;
};

std::vector<TooOpen> too_open(const Facts& facts, const HostName& host) {
  std::vector<TooOpen> files;
  const auto* seen = facts.seen<TextSeen>(host, ModesLook{});
  for (const std::string& line : split(seen ? seen->text : "", '\n'))
    if (const auto words = split(line, ' '); words.size() == 5)
      files.push_back({{words[4], from_octal(words[0]), words[1]},
                       {words[4], from_octal(words[0]) & 0777U & ~from_octal(words[2]), words[3]}});
  return files;
}

class Modes : public Resource {
 public:
  Modes(const NodeSpec& node, std::vector<TooOpen> files)
      : Resource({"modes", node.name}, node.name, node.places.self), files_(std::move(files)) {}

  std::vector<Probe> probes() const override { return {{host(), ModesLook{}}}; }
  std::optional<State> wanted() const override { return state_of(&TooOpen::right); }
  Observation observe(const Facts&) const override { return state_of(&TooOpen::now); }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step =
        make_step(change, "set", "restrict the permissions of " + count_of(files_.size(), "file", "files"));
    for (const TooOpen& file : files_) step.actions.push_back(file.right);
    return only(std::move(step));
  }

 private:
  State state_of(SetMode TooOpen::* side) const {
    State state;
    for (const TooOpen& file : files_)
      state[file.now.path] = fmt::format("{:04o} {}", (file.*side).mode, (file.*side).owner);
    return state;
  }

  std::vector<TooOpen> files_;
};

}  // namespace

void make_modes(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (auto files = too_open(context.facts, node->name);
        !files.empty() && node->stays() && is_marked_as(node->name, context.facts))
      resources.push_back(std::make_unique<Modes>(*node, std::move(files)));
}

}  // namespace kiln::resources
