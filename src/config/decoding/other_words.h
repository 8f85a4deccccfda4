#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

/// What people write who come from MicroOVN, ovn-nbctl, Ansible, Terraform or netplan, and what they write
/// here.

namespace kiln::config {

/// Words of one meaning, where they stand, and what to do about them.
struct OtherWords {
  /// The kind of table that holds them: "nodes", "nodes.ssh", "switches.ports"; "" is the top of the file,
  /// "*" any table. With a key behind it, "nodes.services", the words are values of that key.
  std::string_view table;
  std::string_view words;       ///< lower case with hyphens, separated by spaces
  std::string_view write = {};  ///< TOML to write instead: in the same table, or with a header of its own
  std::string_view why = {};    ///< what kiln does and does not, where that is no other word
};

const std::vector<OtherWords>& other_words();

/// What stands behind the word, as the value of `key`; "" where it would be none.
using ValueOf = std::function<std::string(std::string_view key)>;

/// Whether the table of the unknown key already has this dotted key, such as "ssh.user".
using IsSet = std::function<bool(std::string_view path)>;

/// The help for an unknown key whose correct form `known` is already in the table.
std::string help_for_set_key(std::string_view unknown, std::string_view known);

/// What to do about a key or a value that kiln does not know; "" where nobody is known to write it.
std::string help_for(std::string_view table, std::string_view word, const ValueOf& value_of = {},
                     const IsSet& is_set = {});

/// What to do about a text that is no IP address, in the `address` of a node: there people write how they log
/// in. "" where that is not it.
std::string help_for_address(std::string_view text);

}  // namespace kiln::config
