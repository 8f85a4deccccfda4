#pragma once

#include <string>
#include <vector>

#include "model/secret_reference.h"
#include "model/spec.h"

/// What `kiln init` has to know, from options or from questions, and the file that it makes of that.

namespace kiln::cli {

struct InitBridge {
  std::string node;
  std::string name;
  std::string port;
  std::string address;  ///< "" = none
};

/// What is "" is left out of the file.
struct InitAnswers {
  std::string cluster;
  std::vector<NodeSpec> nodes;  ///< without `services`, a node gets "auto"
  std::vector<InitBridge> bridges;
  std::string ca;  ///< "self-signed" or "provided"
  std::string ca_dir;
  SecretReference passphrase;
  std::string user;
  std::string become;
  std::string identity;
  std::string known_hosts;
  std::string provider_user = {};  ///< its admin
  SecretReference provider_password = {};
};

// Each takes what was typed, or says what is wrong with it and takes nothing.

/// "n1=192.0.2.11,services=central+chassis+switch,encap=10.0.1.11,zone=rack1"
std::string take_node(InitAnswers& answers, const std::string& text);
/// Of import: "192.0.2.11" or "192.0.2.11=n1"
std::string take_host(InitAnswers& answers, const std::string& text);
/// "n1:br-phys=eth1,10.0.1.11/24"
std::string take_bridge(InitAnswers& answers, const std::string& text);
/// "env:NAME", "file:PATH", "command:COMMAND"
std::string take_passphrase(InitAnswers& answers, const std::string& text);
inline constexpr const char* kGiveReference =
    "give a reference to the password, not the password itself: env:NAME, file:PATH or command:COMMAND";
std::string take_provider_password(InitAnswers& answers, const std::string& text);
/// "self-signed" or "provided"
std::string take_ca(InitAnswers& answers, const std::string& text);

/// [ssh] as the answers have it. It always names its user.
SshSpec ssh_of(const InitAnswers& answers);

/// The answers with their defaults. The keys in Places are written even if they have kiln's default.
Desired configuration_of(const InitAnswers& answers);

/// The file, with a comment on everything that is in it and hints of what may be.
std::string init_text(const InitAnswers& answers);
/// A small logical network with checks that pass. It has no nodes.
std::string network_text(const std::string& cluster);

}  // namespace kiln::cli
