#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

/// The parts that all merge request comments share.

namespace kiln::render {

/// Escapes text for a line of Markdown, so that none of it is markup, HTML, a mention or a reference.
std::string plain(std::string_view text);

/// Takes whole pieces as long as there is room, and counts the steps of those that it leaves out.
class Comment {
 public:
  explicit Comment(std::size_t most) : room_(most > kKept ? most - kKept : 0) {}

  bool add(const std::string& piece, std::size_t steps = 0) {
    if (cut_ || text_.size() + piece.size() > room_) {
      cut_ = true;
      left_out_ += steps;
      return false;
    }
    text_ += piece;
    return true;
  }
  /// What was begun has to end: there is room kept for it.
  void end(const std::string& piece) { text_ += piece; }
  std::size_t room() const { return cut_ || text_.size() > room_ ? 0 : room_ - text_.size(); }
  bool is_cut() const { return cut_; }
  std::size_t left_out() const { return left_out_; }
  std::string text() && { return std::move(text_); }

 private:
  static constexpr std::size_t kKept = 400;
  const std::size_t room_;
  std::string text_;
  std::size_t left_out_ = 0;
  bool cut_ = false;
};

}  // namespace kiln::render
