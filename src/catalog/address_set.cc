#include "catalog/catalog.h"

// ovn-nb(5), Address_Set. An ACL's match names it as `$NAME`.

namespace kiln::catalog {

const RowKind& address_set() {
  static const RowKind kKind{
      .name = "address-set",
      .called = "address set",
      .one = "address set",
      .what = "A named set of addresses, for use in ACL matches (ovn-nb(5)).",
      .table = "Address_Set",
      .block = {.name = "address-sets",
                .doc = "Address_Set rows, by name. An ACL match refers to a set as `$NAME`.",
                .format = Format::set_name,
                .example = "offices"},
      .keys = {{.field = {.name = "addresses",
                          .doc = "Address_Set.addresses: IP addresses and networks, or MAC addresses. If a "
                                 "set has both IP versions, those of IPv6 are in a second row, `NAME.ip6`.",
                          .format = Format::set_address,
                          .example = "[\"198.51.100.0/24\", \"192.0.2.7\"]"},
                .otherwise = std::vector<std::string>(),
                .column = "addresses"}},
      .unique_names = true,
      .telling = {"addresses"}};
  return kKind;
}

}  // namespace kiln::catalog
