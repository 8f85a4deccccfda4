#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <memory>
#include <string>
#include <utility>

namespace kiln {

struct Span;

/// The path of a configuration file and, for a module, the instance for which the file was read. Copies share
/// the data, so a Span stays small.
class SourceFile {
 public:
  SourceFile() = default;
  SourceFile(std::string path) {
    if (!path.empty()) data_ = new Data(std::move(path), "", nullptr);
  }
  SourceFile(const char* path) : SourceFile(std::string(path)) {}
  SourceFile(std::string path, std::string instance, std::shared_ptr<const Span> declaration)
      : data_(new Data(std::move(path), std::move(instance), std::move(declaration))) {}

  const std::string& text() const { return data_ ? data_->path : none(); }
  operator const std::string&() const { return text(); }
  bool empty() const { return !data_; }
  /// "t07", or "t07/web" for an instance that the module of t07 declares. Empty outside modules.
  const std::string& instance() const { return data_ ? data_->instance : none(); }
  /// The place of the instance's `[modules.NAME]`. Null outside modules, and in a saved plan.
  const Span* declaration() const { return data_ ? data_->declaration.get() : nullptr; }

  /// Compares only the paths.
  friend bool operator==(const SourceFile& left, const SourceFile& right) {
    return left.data_ == right.data_ || left.text() == right.text();
  }
  /// True for copies of one object, whose texts need no comparison.
  bool shares_data(const SourceFile& other) const { return data_ == other.data_; }

 private:
  struct Data : boost::intrusive_ref_counter<Data> {
    Data(std::string file, std::string name, std::shared_ptr<const Span> place)
        : path(std::move(file)), instance(std::move(name)), declaration(std::move(place)) {}
    std::string path;
    std::string instance;
    std::shared_ptr<const Span> declaration;
  };
  static const std::string& none() {
    static const std::string kNone;
    return kNone;
  }

  boost::intrusive_ptr<const Data> data_;
};

}  // namespace kiln
