#pragma once

#include <string>
#include <vector>

#include "model/finding.h"
#include "model/id.h"
#include "model/state.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "survey/status.h"

/// The parts that the pages of html.h share. Every function returns HTML.

namespace kiln::render {

/// Escapes the text. `tone` is "good", "warn" or "bad".
std::string toned(const char* tone, const std::string& text);

/// A row of messages, for html_table().
std::string table_row(const std::vector<std::string>& texts, bool is_well = true);

/// Returns "" if there are no rows.
std::string html_table(const std::vector<std::string>& headings, const std::string& rows);

/// The order of changes on a page: those that can destroy something have the lowest rank.
int risk_rank(Verb verb);

/// "update logical-switch/ls1"
std::string change_title_html(Verb verb, const ResourceId& id);

/// A page of sections, with links to them at the top.
class Page {
 public:
  /// Adds nothing if `inner` is empty.
  void add(const std::string& heading, const std::string& inner);

  /// Ends the page with the one script that it may run. `digest` is its SHA-256 in base64.
  void set_script(const std::string& script, const std::string& digest);

  /// The whole document.
  std::string text(const std::string& cluster, const std::string& verdict, const char* tone,
                   const std::string& about) const;

  const std::vector<Section>& sections() const { return document_.sections; }

 private:
  Document document_;
};

/// The list at the top of a page. Problems come before warnings, whatever the order of the calls.
class HtmlProblems {
 public:
  void problem(const std::string& text);
  /// Adds nothing if `text` is empty.
  void warning(const char* label, const std::string& text);
  void add(const std::vector<Finding>& troubles);
  /// Returns "" if nothing was added.
  std::string html() const;

 private:
  std::string problems_;
  std::string warnings_;
};

/// Adds a section for each table of the observed state.
void add_status(const survey::Status& status, Page& page);

}  // namespace kiln::render
