#include "base/json_text.h"

#include <nlohmann/json.hpp>

#include "base/visible_text.h"

namespace kiln {

std::string json_line(const nlohmann::json& value) {
  return escape_layout_controls(value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::string json_text(const nlohmann::json& value) {
  return escape_layout_controls(value.dump(2, ' ', false, nlohmann::json::error_handler_t::replace)) + '\n';
}

nlohmann::json to_json(const Span& span) {
  if (!span.known()) return nullptr;
  nlohmann::json place{{"file", span.file.text()},
                       {"line", span.line},
                       {"column", span.column},
                       {"end_line", span.end_line},
                       {"end_column", span.end_column}};
  if (!span.file.instance().empty()) place["instance"] = span.file.instance();
  return place;
}

nlohmann::json to_json(const Diags& diags) {
  nlohmann::json list = nlohmann::json::array();
  for (const Diag& diag : diags.all()) {
    nlohmann::json notes = nlohmann::json::array();
    for (const Note& note : diag.notes) notes.push_back({{"text", note.text}, {"span", to_json(note.span)}});
    list.push_back({{"severity", to_string(diag.severity)},
                    {"slug", diag.slug},
                    {"message", diag.message},
                    {"span", to_json(diag.span)},
                    {"notes", std::move(notes)},
                    {"help", diag.help}});
  }
  return list;
}

}  // namespace kiln
