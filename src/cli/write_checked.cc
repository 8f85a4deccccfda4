#include "cli/write_checked.h"

#include "config/syntax/layout.h"
#include "render/diag.h"

namespace kiln::cli {
namespace {

/// One file that is not written yet, among those that are.
class Unwritten : public FileIo {
 public:
  Unwritten(const FileIo& others, std::string path, std::string text)
      : others_(others), path_(std::move(path)), text_(std::move(text)) {}

  Result<std::string> read(const std::string& path) const override {
    return path == path_ ? Result<std::string>(text_) : others_.read(path);
  }
  Result<std::string> read_start(const std::string& path, std::size_t most, Takes takes) const override {
    return path == path_ ? FileIo::read_start(path, most, takes) : others_.read_start(path, most, takes);
  }
  Result<> write(const std::string& path, const std::string&, unsigned) override {
    return fail(ErrorCode::denied, path + ": validation does not write files");
  }

 private:
  const FileIo& others_;
  std::string path_;
  std::string text_;
};

}  // namespace

config::Loaded load_unwritten(const std::string& file, const std::string& text, const World& world) {
  return config::load(file, Unwritten(world.files, file, text));
}

bool may_replace(const std::string& file, const Arguments& arguments, const World& world, Screen& screen) {
  if (arguments.force || !world.files.is_there(file)) return true;
  screen.error('`' + file + "` already exists", "nothing was written; --force replaces it");
  return false;
}

ExitCode write_checked(const std::string& file, const std::string& text, const std::string& what,
                       World& world, Screen& screen) {
  constexpr const char* kState = "nothing was written; the configuration is on stdout";
  const config::Loaded loaded = load_unwritten(file, text, world);
  if (!loaded.diags.empty())
    screen.talk(render::render_diags(loaded.diags, loaded.sources, screen.err_style().color));
  if (loaded.diags.has_errors()) {
    screen.result(text);
    return screen.fail(ExitCode::invalid, what + " do not produce a valid configuration", kState);
  }
  Diags none;
  const std::string laid_out = config::lay_out(file, text, none).value_or(text);
  const Result<> written = world.files.write(file, laid_out, 0644);
  if (written) return ExitCode::done;
  screen.result(laid_out);
  return screen.fail(ExitCode::failed, written.error().text(), kState);
}

}  // namespace kiln::cli
