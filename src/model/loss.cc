#include "model/loss.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/quote.h"
#include "base/text.h"

namespace kiln {

std::string_view to_string(Loss::Status status) {
  constexpr std::array<std::string_view, 4> kWords{"reported", "accepted", "refused", "deferred"};
  return kWords.at(static_cast<std::size_t>(status));
}

Loss::Status read_loss_status(std::string_view word) {
  using enum Loss::Status;
  for (const Loss::Status status : {accepted, refused, deferred})
    if (to_string(status) == word) return status;
  return reported;
}

bool names_subject(std::string_view pattern, std::string_view subject) {
  const std::vector<std::string> parts = split(pattern, '*');
  if (parts.size() < 2) return pattern == subject;
  if (!subject.starts_with(parts.front())) return false;
  subject.remove_prefix(parts.front().size());
  for (std::size_t at = 1; at + 1 < parts.size(); ++at) {
    const std::size_t found = subject.find(parts[at]);
    if (found == std::string_view::npos) return false;
    subject.remove_prefix(found + parts[at].size());
  }
  return subject.ends_with(parts.back());
}

bool is_accepted(const std::vector<std::string>& patterns, std::string_view subject) {
  return std::ranges::any_of(patterns, [&](const std::string& one) { return names_subject(one, subject); });
}

std::string options_to_accept(std::vector<std::string> subjects) {
  constexpr std::size_t kMostListed = 30;
  std::ranges::sort(subjects, natural_less);
  subjects.erase(std::ranges::unique(subjects).begin(), subjects.end());
  if (subjects.size() > kMostListed) subjects = {"*"};
  std::string options;
  for (const std::string& subject : subjects)
    options += (subject.starts_with('-') ? " --allow-loss=" : " --allow-loss ") + quote_if_needed(subject);
  return options;
}

}  // namespace kiln
