#pragma once

#include <array>
#include <memory>
#include <string>

#include "base/diag.h"
#include "base/seams.h"
#include "catalog/catalog.h"
#include "config/include.h"
#include "model/pins.h"
#include "model/row.h"

/// NAME.pins beside NAME.toml: the addresses that kiln chose, as `kiln ports --pin` writes them.

namespace kiln::config {

/// A table of the file.
struct PinTable {
  const char* name;
  const RowKind& (*kind)();
};
inline constexpr std::array<PinTable, 3> kPinTables{
    {{.name = "ports", .kind = catalog::logical_switch_port},
     {.name = "router-ports", .kind = catalog::logical_router_port},
     {.name = "dhcp-servers", .kind = catalog::logical_switch}}};

/// The path of the pins of a main configuration file.
std::string pins_path(const std::string& configuration);

/// Reads the pins of the document's main file, and adds their file to it. Returns null if there is no such
/// file. A pin with an error is left out.
std::shared_ptr<const Pins> read_pins(Document& document, const FileIo& files, Diags& diags);

/// The text of a pins file: sorted, with one line for each pin, and laid out as `kiln fmt` would.
std::string pins_text(const Pins& pins);

}  // namespace kiln::config
