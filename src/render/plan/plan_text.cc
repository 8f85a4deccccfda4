#include "render/plan/plan_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/text.h"
#include "model/silence.h"
#include "render/document/draw.h"
#include "render/html.h"
#include "render/picture.h"
#include "render/picture_html.h"
#include "render/plan/plan_document.h"
#include "render/plan_markdown.h"
#include "render/status/status_document.h"

namespace kiln::render {

std::string plan_text(const Plan& plan, const Answers& answers, const Style& style,
                      const PlanOptions& options) {
  return draw_text(plan_document(plan, answers, options, PlanRoom::screen, style), style);
}

std::string plan_markdown(const Plan& plan, const Answers& answers, std::size_t most,
                          const PlanOptions& options) {
  return draw_markdown(plan_document(plan, answers, options, PlanRoom::comment, kMarkdownStyle), most);
}

std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at, const PlanOptions& options,
                      const Graphviz& graphviz) {
  Document document = plan_document(plan, answers, options, PlanRoom::page, kMarkdownStyle,
                                    {picture_html(make_picture(desired, status, &plan), graphviz)});
  document.about += " Created " + made_at + '.';
  if (status) std::ranges::move(status_tables(*status, true), std::back_inserter(document.sections));
  return draw_html(document);
}

std::string answers_text(const Answers& answers) {
  if (answers.total == 0) return "northbound database reachable";
  std::string text =
      fmt::format("{} of {} reachable", answers.answered(), count_of(answers.total, "host", "hosts"));
  if (!answers.silent.empty()) text += fmt::format(" (unreachable: {})", hosts_in_short(answers.silent));
  return text;
}

}  // namespace kiln::render
