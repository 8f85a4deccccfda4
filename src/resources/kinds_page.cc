#include "resources/kind.h"

namespace kiln::resources {

std::string kinds_page() {
  std::string text =
      "# Kinds of resources\n\n"
      "Made from the table of kinds in `src/resources/kinds.cc`. A plan names resources by these "
      "ids. What "
      "kiln makes carries its mark: rows `external_ids:kiln-owner = \"CLUSTER:KIND/NAME\"`, files a first "
      "line. "
      "Nothing without the mark is removed, and of what is shared with others only the keys below are "
      "written.\n";
  for (const Kind& kind : kinds())
    text += "\n## " + std::string(kind.name) + "\n\n" + kind.what + "\n\n- ids: `" + kind.ids +
            "`\n- from the file: " + kind.from + "\n- holds: " + kind.holds + '\n';
  return text;
}

}  // namespace kiln::resources
