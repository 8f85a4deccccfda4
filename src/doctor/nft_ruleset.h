#pragma once

#include <map>
#include <string>
#include <vector>

namespace kiln::doctor {

/// A new connection from another host.
struct IncomingConnection {
  std::string protocol;  ///< "tcp" or "udp"
  int port = 0;
  bool v6 = false;
};

/// The output of `nft list ruleset`. A packet must pass every input chain, so no table can accept what
/// another drops.
class NftRuleset {
 public:
  /// The lines have no indentation.
  explicit NftRuleset(const std::vector<std::string>& lines);

  /// The input chains that drop the connection from every source, as "ip filter INPUT". A condition that is
  /// not understood may or may not match, so it never makes a chain appear here.
  std::vector<std::string> chains_dropping(const IncomingConnection& connection) const;

 private:
  struct Chain {
    std::string table;  ///< with its family
    bool is_input = false;
    bool drops_by_default = false;
    std::vector<std::string> rules;
  };
  /// The best that can happen to the connection in a chain.
  enum class Fate { dropped, returned, accepted };

  Fate fate_in(const std::string& name, const IncomingConnection& connection,
               std::map<std::string, Fate>& known) const;

  std::map<std::string, Chain> chains_;
};

}  // namespace kiln::doctor
