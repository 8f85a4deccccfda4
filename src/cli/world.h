#pragma once

#include <cstddef>
#include <functional>
#include <iosfwd>
#include <memory>
#include <string>

#include "base/seams.h"
#include "model/spec.h"
#include "render/style.h"
#include "transport/transport.h"

namespace kiln::cli {

/// One of the two outputs.
struct Output {
  std::ostream& stream;
  bool terminal = false;
  std::size_t width = 80;  ///< columns
};

/// Everything that a command has to do with outside of itself; tests bring their own.
struct World {
  Output out;  ///< results
  Output err;  ///< talk
  std::istream& in;
  bool in_terminal = false;
  /// Waits until `in` can be read; false if the run was asked to stop meanwhile.
  std::function<bool()> wait_for_input = [] { return true; };
  render::Environment environment;
  FileIo& files;
  /// Permissions of a file that is there.
  std::function<unsigned(const std::string& path)> mode_of = [](const std::string&) { return 0644U; };
  /// Whether a file could be made there or replaced: an error says why not.
  std::function<Result<>(const std::string& path)> may_write = [](const std::string&) { return Result<>(); };
  const Clock& clock;
  Random& random;
  std::function<std::unique_ptr<transport::Transport>(const Desired&, transport::Signer&, FileIo&)>
      make_transport;
  std::function<Duration()> own_cpu;  ///< what this process has computed so far
  /// Takes over large data that a command has finished with. The program does not free it before it exits.
  std::function<void(std::shared_ptr<const void>)> discard = [](const std::shared_ptr<const void>&) {};

  /// The same world with another view of the local files.
  World with_files(FileIo& view) const {
    return {out,     err,       in,    in_terminal, wait_for_input, environment, view,
            mode_of, may_write, clock, random,      make_transport, own_cpu,     discard};
  }
};

}  // namespace kiln::cli
