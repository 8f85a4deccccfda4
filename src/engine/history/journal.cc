#include "engine/history/journal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "base/write_all.h"
#include "pki/digest.h"

namespace kiln::engine {
namespace {

using OrderedJson = nlohmann::ordered_json;

std::unexpected<Error> refused(const std::string& what, const std::string& path) {
  const ErrorCode code = errno == EACCES || errno == EPERM ? ErrorCode::denied : ErrorCode::failed;
  return fail(code, "cannot " + what + ' ' + path + ": " + std::generic_category().message(errno));
}

/// What is no file on a disk (fsync(2), EINVAL), or on one that is not written to, has no further to go.
bool reached_disk(int descriptor) {
  return ::fsync(descriptor) == 0 || errno == EINVAL || errno == EROFS;
}

/// Steps that failed, or were skipped because of one that did.
OrderedJson unfinished(const Report& report) {
  OrderedJson list = OrderedJson::array();
  for (const StepReport& step : report.steps)
    if (step.status == StepStatus::failed || step.status == StepStatus::skipped)
      list.push_back(
          {{"step", step.step}, {"host", step.host}, {"status", to_string(step.status)}, {"why", step.text}});
  return list;
}

class FileJournal : public Journal {
 public:
  FileJournal(int descriptor, std::string path, const Clock& clock, std::string run, AuditLog* audit,
              std::string by, std::map<std::string, std::string> nodes)
      : descriptor_(descriptor),
        path_(std::move(path)),
        clock_(clock),
        run_(std::move(run)),
        audit_(audit),
        by_(std::move(by)),
        nodes_(std::move(nodes)) {}
  ~FileJournal() override { ::close(descriptor_); }

  void begin_run(const Plan& plan, const std::string& command) override {
    OrderedJson line{{"event", "begin"},          {"format", kJournalFormat}, {"command", command},
                     {"cluster", plan.cluster},   {"plan", plan.id},          {"revision", plan.revision},
                     {"steps", plan.steps.size()}};
    if (!by_.empty()) line["by"] = by_;
    if (!nodes_.empty()) line["nodes"] = nodes_;
    begun_ = line;
    append(std::move(line));
  }
  void intent(const Step& step, const Action& action) override {
    append({{"event", "intent"}, {"step", step.id}, {"host", step.host}, {"action", describe(action)}});
  }
  void result(const Step& step, const Action& action, bool changed, const std::string& error) override {
    OrderedJson line{
        {"event", "result"}, {"step", step.id}, {"host", step.host}, {"action", describe(action)}};
    line["changed"] = changed;
    if (!error.empty()) line["error"] = error;
    if (SecurityEvent event = security_event(step, action);
        audit_ && (error.empty() ? changed : event.category == "AUTHN")) {
      if (!error.empty()) event = not_done(std::move(event), "failed");
      OrderedJson fields{{"category", event.category}, {"event", event.event}};
      for (const auto& [name, value] : event.fields) fields[name] = value;
      line["security"] = std::move(fields);
      audit_->write(to_text(event, run_));
    }
    append(std::move(line));
  }
  void end_run(const Report& report) override { append(end_line(report)); }
  /// The format allows no line after the end of a run, so this is a run of its own.
  void checks_failed(const Report& report) override {
    const std::string id = pki::sha256(run_).substr(0, run_.size());
    OrderedJson begin = begun_;
    begin.update({{"run", id}, {"command", "verify"}, {"steps", 0}, {"verifies", run_}});
    append(std::move(begin));
    Report without_steps;
    without_steps.plan_id = report.plan_id;
    OrderedJson end = end_line(without_steps);
    end["run"] = id;
    for (const StepReport& check : report.checks)
      if (check.status == StepStatus::failed)
        end["failed-checks"].push_back({{"check", check.step}, {"title", check.title}, {"why", check.text}});
    append(std::move(end));
  }
  std::string trouble() const override {
    const std::lock_guard lock(mutex_);
    return trouble_;
  }

 private:
  static OrderedJson end_line(const Report& report) {
    const auto count = [&](StepStatus status) {
      return std::ranges::count(report.steps, status, &StepReport::status);
    };
    return {{"event", "end"},
            {"plan", report.plan_id},
            {"done", count(StepStatus::done)},
            {"failed", count(StepStatus::failed)},
            {"skipped", count(StepStatus::skipped)},
            {"not-started", count(StepStatus::not_started)},
            {"unfinished", unfinished(report)},
            {"interrupted", report.interrupted},
            {"mutations", report.mutations},
            {"took-ms", report.took.count()}};
  }

  /// On disk before the action is sent: a journal that lags behind explains nothing. What cannot be written
  /// stops no run, and is told at its end.
  void append(OrderedJson line) {
    const std::lock_guard lock(mutex_);
    OrderedJson dated{{"at", format_utc(clock_.now())}, {"run", run_}};
    dated.update(line);
    std::string text = dated.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + '\n';
    if (torn_) text.insert(0, "\n");  // room may have been made since
    torn_ = !write_all(descriptor_, text);
    if ((torn_ || !reached_disk(descriptor_)) && trouble_.empty())
      trouble_ = refused("write", path_).error().text();
  }

  int descriptor_;
  const std::string path_;
  const Clock& clock_;
  const std::string run_;
  AuditLog* const audit_;
  std::string by_;
  std::map<std::string, std::string> nodes_;
  OrderedJson begun_;
  mutable std::mutex mutex_;
  bool torn_ = false;  ///< the last line may have no end
  std::string trouble_;
};

Result<> make_parents(const std::string& path) {
  for (std::size_t slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    const std::string parent = path.substr(0, slash);
    if (::mkdir(parent.c_str(), 0700) != 0 && errno != EEXIST) return refused("create", parent);
  }
  return {};
}

/// True unless the file is empty or ends with a newline.
bool torn(int descriptor) {
  const off_t size = ::lseek(descriptor, 0, SEEK_END);
  char last = '\n';
  return size > 0 && ::pread(descriptor, &last, 1, size - 1) == 1 && last != '\n';
}

}  // namespace

Result<std::unique_ptr<Journal>> Journal::open(const std::string& path, const Clock& clock, Random& random,
                                               AuditLog* audit, const std::string& by,
                                               const std::map<std::string, std::string>& nodes) {
  KILN_TRY(make_parents(path));
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (descriptor < 0) return refused("open", path);
  auto journal =
      std::make_unique<FileJournal>(descriptor, path, clock, hexadecimal(random.bytes(6)), audit, by, nodes);
  if (torn(descriptor) && !write_all(descriptor, "\n")) return refused("write", path);
  return journal;
}

}  // namespace kiln::engine
