#pragma once

#include <functional>

#include "base/error.h"
#include "model/provider.h"
#include "serve/northbound.h"

namespace kiln::serve {

class Service;

/// Serves both APIs over HTTP/1.1. After SIGTERM or SIGINT, it accepts no more connections, and returns once
/// it has answered the requests that it had begun to read. `on_ready` is called when all sockets listen.
Result<> run_http_server(const ProviderSpec& provider, Service& service, const Log& log,
                         const std::function<void()>& on_ready);

}  // namespace kiln::serve
