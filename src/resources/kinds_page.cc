#include "resources/kind.h"

namespace kiln::resources {

std::string kinds_page() {
  std::string text =
      "# Kinds of resources\n\n"
      "Plans name resources by the ids below. Everything that kiln creates has an ownership mark: rows have\n"
      "`external_ids:kiln-owner = \"CLUSTER:KIND/NAME\"`, and files have a header line. kiln never deletes\n"
      "anything without this mark. In shared rows, it writes only the keys listed here.\n\n"
      "This page is generated from `src/resources/kinds.cc`.\n";
  for (const Kind& kind : kinds())
    text += "\n## " + std::string(kind.name) + "\n\n" + kind.what + "\n\n- ids: `" + kind.ids +
            "`\n- configured by: " + kind.from + "\n- manages: " + kind.holds + '\n';
  return text;
}

}  // namespace kiln::resources
