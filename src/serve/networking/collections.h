#pragma once

#include "serve/api/query.h"
#include "serve/call.h"

/// The requests that all collections of the Networking API have.

namespace kiln::serve {

Outcome<Response> list_objects(Call& call, const Resource& resource, const Request& request,
                               const Target& target);
Outcome<Response> show_object(Call& call, const Resource& resource, const Target& target);
/// One object, or with the plural key a list of which all or none are created.
Outcome<Response> create_objects(Call& call, const Resource& resource, const Request& request);
Outcome<Response> update_object(Call& call, const Resource& resource, const Request& request,
                                const Target& target);
Outcome<Response> delete_object(Call& call, const Resource& resource, const Target& target);
/// The routes below /v2.0/COLLECTION/ID/tags.
Outcome<Response> serve_tags(Call& call, const Resource& resource, const Request& request,
                             const Target& target);

}  // namespace kiln::serve
