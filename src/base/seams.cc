#include "base/seams.h"

#include <fcntl.h>
#include <glob.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <limits>
#include <system_error>

#include "base/assert.h"
#include "base/write_all.h"

namespace kiln {
namespace {

std::unexpected<Error> fail_errno(const std::string& doing, const std::string& path) {
  const int number = errno;
  const ErrorCode code = number == ENOENT                      ? ErrorCode::not_found
                         : number == EACCES || number == EPERM ? ErrorCode::denied
                                                               : ErrorCode::failed;
  return fail(code, "cannot " + doing + " `" + path + "`: " + std::generic_category().message(number));
}

/// A file descriptor that closes itself.
class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  int get() const { return fd_; }

 private:
  int fd_;
};

/// Up to the end of the file, or to `most` octets.
Result<std::string> read_all(int fd, std::size_t most, const std::string& path) {
  constexpr std::size_t kPiece = std::size_t{64} << 10;
  std::string content;
  while (content.size() < most) {
    const std::size_t had = content.size();
    content.resize(had + std::min(kPiece, most - had));
    const ssize_t got = ::read(fd, content.data() + had, content.size() - had);
    if (got < 0 && errno != EINTR) return fail_errno("read", path);
    content.resize(had + static_cast<std::size_t>(std::max<ssize_t>(0, got)));
    if (got == 0) break;
  }
  return content;
}

}  // namespace

Uuid Random::uuid() {
  const std::string random = bytes(16);
  Uuid uuid;
  std::memcpy(uuid.bytes.data(), random.data(), 16);
  uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0f) | 0x40);  // RFC 4122, 4.4: version 4
  uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
  return uuid;
}

TimePoint SystemClock::now() const {
  return std::chrono::system_clock::now();
}

Duration SystemClock::monotonic() const {
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch());
}

Duration SystemClock::since_boot() const {
  timespec time{};
  KILN_ASSERT(::clock_gettime(CLOCK_BOOTTIME, &time) == 0);
  return std::chrono::duration_cast<Duration>(std::chrono::seconds(time.tv_sec) +
                                              std::chrono::nanoseconds(time.tv_nsec));
}

std::string SystemRandom::bytes(std::size_t count) {
  std::string random(count, '\0');
  // Up to 256 bytes are never cut short once the pool is seeded (getrandom(2)).
  for (std::size_t done = 0; done < count;) {
    const ssize_t got = ::getrandom(random.data() + done, std::min<std::size_t>(256, count - done), 0);
    KILN_ASSERT(got > 0 || errno == EINTR);
    if (got > 0) done += static_cast<std::size_t>(got);
  }
  return random;
}

std::vector<std::string> FileIo::match(const std::string& pattern) const {
  std::vector<std::string> files;
  glob_t found{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): it races over users for `~` only, which takes GLOB_TILDE.
  if (::glob(pattern.c_str(), 0, nullptr, &found) == 0)
    for (std::size_t i = 0; i < found.gl_pathc; ++i) files.emplace_back(found.gl_pathv[i]);
  ::globfree(&found);
  return files;
}

Result<std::vector<std::string>> FileIo::list(const std::string& directory) const {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error))
    names.push_back(at->path().filename());
  if (error)
    return fail(error == std::errc::no_such_file_or_directory ? ErrorCode::not_found : ErrorCode::failed,
                "cannot list " + directory + ": " + error.message());
  std::ranges::sort(names);
  return names;
}

Result<std::string> FileIo::read_start(const std::string& path, std::size_t most, Takes /*takes*/) const {
  Result<std::string> content = read(path);
  if (content && content->size() > most) content->resize(most);
  return content;
}

Result<std::optional<std::string>> FileIo::read_if_there(const std::string& path) const {
  Result<std::string> content = read(path);
  if (content) return std::optional(std::move(*content));
  if (content.error().code() == ErrorCode::not_found) return std::optional<std::string>();
  return std::unexpected(std::move(content).error());
}

bool FileIo::is_there(const std::string& path) const {
  const Result<std::string> start = read_start(path, 0, Takes::regular_files);
  return start || start.error().code() != ErrorCode::not_found;
}

Result<std::string> SystemFileIo::read(const std::string& path) const {
  return read_start(path, std::numeric_limits<std::size_t>::max(), Takes::anything);
}

Result<std::string> SystemFileIo::read_start(const std::string& path, std::size_t most, Takes takes) const {
  const bool regular = takes == Takes::regular_files;
  // Without O_NONBLOCK the open of a pipe waits for somebody who writes.
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY | (regular ? O_NONBLOCK : 0)));
  if (file.get() < 0) return fail_errno("read", path);
  struct stat seen{};
  if (::fstat(file.get(), &seen) != 0) return fail_errno("read", path);
  if (S_ISDIR(seen.st_mode)) return fail(ErrorCode::failed, "cannot read `" + path + "`: it is a directory");
  if (regular && !S_ISREG(seen.st_mode))
    return fail(ErrorCode::failed,
                "cannot read `" + path + "`: it is a pipe or a device, not a regular file");
  return read_all(file.get(), most, path);
}

Result<> SystemFileIo::write(const std::string& written, const std::string& content, unsigned mode) {
  std::error_code error;
  // A link stays one: what it points to is replaced.
  std::filesystem::path target(written);
  if (std::filesystem::is_symlink(target, error))
    target = std::filesystem::weakly_canonical(target, error);
  else
    error.clear();  // not there yet
  if (error) return fail(ErrorCode::failed, "cannot follow the link `" + written + "`: " + error.message());
  const std::string path = target.string();
  if (target.has_parent_path()) std::filesystem::create_directories(target.parent_path(), error);
  if (error)
    return fail(ErrorCode::failed, "cannot create the directory for `" + path + "`: " + error.message());

  const std::string beside = path + ".kiln-new";
  ::unlink(beside.c_str());  // left by a run that was killed; O_EXCL below keeps others' links out
  {
    const Descriptor file(::open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (file.get() < 0) return fail_errno("create", beside);
    if (::fchmod(file.get(), static_cast<mode_t>(mode)) != 0 || !write_all(file.get(), content) ||
        ::fsync(file.get()) != 0) {
      const Result<> failed = fail_errno("write", beside);
      ::unlink(beside.c_str());  // or the disk stays full
      return failed;
    }
  }
  if (::rename(beside.c_str(), path.c_str()) != 0) return fail_errno("replace", path);
  return {};
}

Result<> FileIo::remove(const std::string& path) {
  return fail(ErrorCode::denied, "`" + path + "` cannot be removed");
}

Result<> SystemFileIo::remove(const std::string& path) {
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return fail_errno("remove", path);
  return {};
}

std::string host_name() {
  char name[256] = {};
  return ::gethostname(name, sizeof name - 1) == 0 ? name : "";
}

std::string format_utc(TimePoint time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm fields{};
  gmtime_r(&seconds, &fields);
  char text[32];
  const std::size_t length = std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &fields);
  return {text, length};
}

}  // namespace kiln
