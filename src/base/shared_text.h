#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <compare>
#include <string>
#include <utility>

namespace kiln {

/// A text that many things hold: the name of a file, a reason. Copies share it.
class SharedText {
 public:
  SharedText() = default;
  SharedText(std::string text) {
    if (!text.empty()) text_ = new Counted(std::move(text));
  }
  SharedText(const char* text) : SharedText(std::string(text)) {}

  const std::string& text() const {
    static const std::string kNone;
    return text_ ? text_->text : kNone;
  }
  operator const std::string&() const { return text(); }
  bool empty() const { return !text_; }
  friend bool operator==(const SharedText& left, const SharedText& right) {
    return left.text_ == right.text_ || left.text() == right.text();
  }
  friend std::strong_ordering operator<=>(const SharedText& left, const SharedText& right) {
    return left.text_ == right.text_ ? std::strong_ordering::equal : left.text() <=> right.text();
  }

 private:
  struct Counted : boost::intrusive_ref_counter<Counted> {
    explicit Counted(std::string content) : text(std::move(content)) {}
    std::string text;
  };

  /// Null stands for "". It is half the size of a shared_ptr, and a large plan has ten for each row.
  boost::intrusive_ptr<const Counted> text_;
};

}  // namespace kiln
