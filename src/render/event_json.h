#pragma once

#include <functional>
#include <string>

#include "model/event.h"

/// Lines of --progress=json, each with its end: schemas/event.schema.json.

namespace kiln::render {

std::string event_line(const Event& event,
                       const std::function<std::string(const std::string& step)>& title_of);
std::string heartbeat_line(TimePoint at);
/// Of what else is said on stderr.
std::string message_line(TimePoint at, const std::string& text);

}  // namespace kiln::render
