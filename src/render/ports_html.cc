#include "render/ports_html.h"

#include <string>
#include <vector>

#include "render/html_page.h"
#include "render/picture.h"
#include "render/port_list.h"
#include "survey/port_list.h"

namespace kiln::render {
namespace {

/// Shows the rows that contain every word of the search field.
constexpr const char* kSearchScript = R"js(
const search = document.querySelector("#search");
const field = search.querySelector("input");
const rows = [...document.querySelectorAll("#ports tr")].slice(1);
const texts = rows.map(row => [...row.cells].map(cell => cell.textContent).join(" ").toLowerCase());
field.oninput = () => {
  const words = field.value.toLowerCase().split(/\s+/);
  rows.forEach((row, at) => row.hidden = !words.every(word => texts[at].includes(word)));
  search.querySelector("output").value = rows.filter(row => !row.hidden).length + " of " + rows.length;
};
field.oninput();
search.hidden = false;
)js";
/// The SHA-256 of the script in base64. A unit test compares the two.
constexpr const char* kSearchScriptDigest = "9QgSCE0HL87SQlkUIsqSiCxCCdySi6tawGVupjDl2y8=";

}  // namespace

void add_ports(const std::vector<survey::ListedPort>& ports, Page& page) {
  if (ports.empty()) return;
  std::string rows;
  for (const survey::ListedPort& port : ports) {
    rows += "<tr>";
    for (const std::string& cell : port_cells(port)) rows += "<td>" + markup_text(cell) + "</td>";
    rows += "</tr>\n";
  }
  page.add("Ports", R"(<p id="search" hidden><label>Search <input type="search" size="30" )"
                    R"(placeholder="name, address, group or state"></label> <output></output></p>)"
                    "\n<div id=\"ports\">\n" +
                        html_table(port_headings(), rows) + "</div>\n");
  page.set_script(kSearchScript, kSearchScriptDigest);
}

}  // namespace kiln::render
