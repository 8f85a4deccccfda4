#pragma once

#include <exception>
#include <functional>
#include <string>
#include <utility>

#include "serve/api/fault.h"

/// An exception is a defect. It ends one request, or one round of a background job, and never the server.

namespace kiln::serve {

using Log = std::function<void(const std::string& line)>;

inline Refusal defect(const std::string& what) {
  return refuse(500, "InternalError", "This is a defect in kiln: " + what);
}

/// Runs `work`, and logs an exception that ends it. Returns false in that case.
template <typename Function>
bool survive(const Log& log, const char* job, Function&& work) {
  try {
    std::forward<Function>(work)();
    return true;
  } catch (const std::exception& error) {
    log(std::string(job) + " failed because of a defect in kiln: " + error.what());
    return false;
  }
}

/// Delivers the outcome of a request exactly once. If an exception destroys it first, it delivers status 500.
class Completion {
 public:
  using Callback = std::move_only_function<void(Outcome<Response>)>;

  /// `log` must outlive it.
  Completion(const Log& log, Callback callback) : log_(&log), callback_(std::move(callback)) {}
  Completion(Completion&& other) noexcept : log_(other.log_), callback_(std::exchange(other.callback_, {})) {}
  Completion& operator=(Completion other) noexcept {
    std::swap(log_, other.log_);
    std::swap(callback_, other.callback_);
    return *this;
  }
  ~Completion() {
    if (callback_) (*this)(defect("see the server's log. The request may have been carried out."));
  }

  void operator()(Outcome<Response> outcome) {
    survive(*log_, "a response", [&] { std::exchange(callback_, {})(std::move(outcome)); });
  }

 private:
  const Log* log_;
  Callback callback_;
};

}  // namespace kiln::serve
