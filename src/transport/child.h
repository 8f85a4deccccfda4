#pragma once

#include <sys/types.h>

#include <array>
#include <expected>
#include <string>
#include <vector>

namespace kiln::transport {

/// Variables of our environment that a child does not get, as they hold secrets; of those named KILN_… none
/// ever gets any.
using Hidden = std::vector<std::string>;
/// Descriptors that become its stdin, stdout and stderr.
using Streams = std::array<int, 3>;

/// posix_spawn(3), from any thread; the error is an errno. The child has a process group of its own, so that
/// a Ctrl-C at our terminal does not end it before we say so, and no descriptor but its three, as who reads a
/// pipe that we inherited would wait for a child that lives long. `arguments` begin with its name.
std::expected<pid_t, int> start_child(const std::string& program, std::vector<std::string> arguments,
                                      const Hidden& hidden, const Streams& streams);

}  // namespace kiln::transport
