#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// What there is to say of a key of the file.

namespace kiln {

/// What a text has to look like; config/decoding/format.cc says it in words and brings it into its normal
/// form.
enum class Format {
  text,             ///< printable
  label,            ///< RFC 1123, lower case: clusters
  node_name,        ///< a label, or several joined by dots
  network_name,     ///< of a switch or port in the file: printable, no white space, no `/`
  northbound_name,  ///< a name in OVN_Northbound: printable, no white space
  workload_name,    ///< network namespace, and the end of a link's name
  link_name,        ///< network interface of Linux
  bridge_name,      ///< link_name that is not taken by Open vSwitch
  ip,               ///< address of a host
  interface,        ///< address/prefix length
  port_address,     ///< ovn-nb(5), Logical_Switch_Port.addresses
  host,             ///< host name or address
  jump,             ///< ssh_config(5), ProxyJump
  user,             ///< login name
  path,             ///< on the controller; `~/` is the home directory; else beside the file
  host_key,         ///< as `ssh-keygen -l` prints it
  release,          ///< of OVN: 25.03
  time_span,        ///< 90s, 10m, 2h, 1d
  ovs_release,      ///< of Open vSwitch: 3.5
  log_level,        ///< "module:destination:level", as ovs-appctl(8) vlog/set takes it
  port_key,         ///< <switch>/<port>
  set_name,         ///< ovn-nb(5), Address_Set and Port_Group: an ACL's match names them
  set_address,      ///< ovn-nb(5), Address_Set.addresses: an address, a network or a MAC
  rule_key,         ///< <port group>/<rule>
  network,          ///< address/prefix length, no bit set that the length leaves out
  mac,              ///< of one interface
  ip_or_network,    ///< ip, or network
  remote,           ///< ovsdb(7), an active connection method
  next_hop,         ///< ip, link-local too, or "discard"
  ip_or_interface,  ///< ip, or interface
  ip_range,         ///< <first ip>-<last ip>
  domain_name,      ///< RFC 1123 labels joined by dots, lower case
  bit_rate,         ///< 100 Mbit/s
  physnet,          ///< a name in ovn-bridge-mappings
  allowed_address,  ///< an IP address, a network, or an element of Logical_Switch_Port.port_security
  port_range,       ///< <first port>-<last port>, or one port
};

/// Of a key in the file.
struct Field {
  std::string_view name{};                  ///< kebab-case
  std::string_view doc{};                   ///< one sentence, with the column or option of OVN behind it
  Format format = Format::text;             ///< of a text, of each text of a list, of the names of a map
  std::vector<std::string_view> choices{};  ///< the texts that are allowed, if not empty
  std::int64_t minimum = 0;  ///< of an integer, or a text that holds one; the least length of a list
  std::int64_t maximum = 0;
  std::string_view unit{};       ///< of an integer
  std::string_view reference{};  ///< the text names one of this table: "nodes", "ports"
  std::string_view example{};    ///< a value as it is written in the file
  bool required = false;
  bool may_be_empty = false;  ///< "" is a value: it undoes what [ssh] says
  bool repeats = false;       ///< a list may have a text twice
  bool own = false;           ///< no two can share it: it is no key of [defaults]
  bool or_one = false;        ///< of a list: one string stands for a list with that element
  bool takes_ranges = false;  ///< of a list: `a/vm[1-3]` stands for three elements; likewise of a map's names
  bool may_name_none = false;  ///< of a list with a `minimum`: its ranges may all be empty
  bool or_list = false;        ///< of a text: a list of `choices` is held as one text, with commas
  bool is_appended = false;    ///< of an array of tables: any file can add to it
  std::vector<Field> keys{};   ///< of a table of texts: those that OVN does not take in every form
  std::vector<std::string_view> other_keys{};  ///< the rest of those that OVN has, so that a slip is told
  bool of_numbers = false;  ///< of a table: its values are integers, held as decimal text; it has only `keys`

  /// The one of `keys` that is called so, or null.
  const Field* find_key(std::string_view called) const {
    for (const Field& key : keys)
      if (key.name == called) return &key;
    return nullptr;
  }
  std::vector<std::string> all_keys() const {
    std::vector<std::string> names(other_keys.begin(), other_keys.end());
    for (const Field& key : keys) names.emplace_back(key.name);
    return names;
  }
};

}  // namespace kiln
