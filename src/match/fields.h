#pragma once

#include <string_view>
#include <vector>

namespace kiln::match {

/// A set of packet types, with one bit for each combination of network and transport protocol.
using Protocols = unsigned;

namespace protocols {
constexpr Protocols kTcp = 0x0101, kUdp = 0x0202, kSctp = 0x0404;
constexpr Protocols kIcmp4 = 0x0008, kIgmp = 0x0010, kIcmp6 = 0x0800;
constexpr Protocols kIp4 = 0x003f, kIp6 = 0x1f00, kIp = kIp4 | kIp6;
constexpr Protocols kArp = 0x10000, kRarp = 0x20000, kOther = 0x40000;
constexpr Protocols kAll = kIp | kArp | kRarp | kOther;
}  // namespace protocols

/// A field or predicate that a match can name.
struct Field {
  enum class Type {
    ordinal,            ///< A number that allows every operator and bit ranges.
    nominal,            ///< A number that can only be tested for equality.
    port,               ///< The name of a logical port, which can only be tested for equality.
    predicate,          ///< True or false.
    nominal_predicate,  ///< A predicate that is defined by a nominal field, and so cannot be negated.
  };

  std::string_view name;
  Type type = Type::ordinal;
  int width = 1;  ///< In bits; 0 for a port.
  Protocols protocols =
      protocols::kAll;            ///< The prerequisites: a test of this field selects only these packets.
  std::string_view since = {};    ///< The first OVN release that has it, if that is later than 23.03.
  std::string_view removed = {};  ///< The first OVN release that no longer has it.
};

/// The fields of all OVN releases from 23.03 to 26.03.
const std::vector<Field>& all_fields();

/// Returns null for an unknown name.
const Field* find_field(std::string_view name);

}  // namespace kiln::match
