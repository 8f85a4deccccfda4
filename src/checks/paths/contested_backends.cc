#include "checks/paths/contested_backends.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/option_flag.h"
#include "catalog/catalog.h"

namespace kiln::checks {
namespace {

bool skips_snat(const Translation& translation) {
  return !translation.is_nat() && turns_on(translation.row->option("skip_snat"));
}

bool includes(const Via& backend, Protocol protocol, const Via& end, Protocol of_end) {
  return backend.ip == end.ip && (backend.port == 0 || (backend.port == end.port && protocol == of_end));
}

}  // namespace

ContestedBackends::ContestedBackends(const Network& network) {
  for (const Translation& vip : network.translations()) {
    if (!skips_snat(vip)) continue;
    for (const Uuid& holder : vip.datapaths())
      if (const network::Row* const router = network.model().find(catalog::logical_router(), holder))
        for (const network::Gateway& gateway : gateways_of(network.model(), *router))
          for (const Via& backend : vip.inner) add_rivals(vip, backend, gateway, network);
  }
}

void ContestedBackends::add_rivals(const Translation& vip, const Via& backend,
                                   const network::Gateway& gateway, const Network& network) {
  if (gateway.port == nullptr) return;
  for (const Translation* const other : network.translations_to(backend.ip)) {
    if (other->is_nat() || skips_snat(*other) || !other->datapaths().contains(gateway.router->uuid)) continue;
    const auto add = [&](const Via& common, Protocol protocol) {
      entries_.push_back(
          {gateway.port, common, protocol,
           fmt::format("{} and {} share the backend {}, but only the first has `skip_snat`, so OVN "
                       "may treat its packets either way; remove `options.skip_snat`",
                       network.title_of(*vip.row), network.title_of(*other->row), common.text())});
    };
    for (const Via& rival : other->inner)
      if (includes(backend, vip.protocol, rival, other->protocol))
        add(rival, other->protocol);
      else if (includes(rival, other->protocol, backend, vip.protocol))
        add(backend, vip.protocol);
  }
}

std::string ContestedBackends::on(const Course& course, const Probe& probe) const {
  for (const Entry& entry : entries_) {
    const auto is_backend = [&](const Via& end) {
      return includes(entry.backend, entry.protocol, end, probe.service.protocol);
    };
    if (course.rows.contains(entry.gateway_port) &&
        (std::ranges::any_of(course.destinations, is_backend) ||
         std::ranges::any_of(course.sources, [&](const Ip& source) { return is_backend({source}); })))
      return entry.text;
  }
  return "";
}

bool ContestedBackends::may_be_on(const Course& course) const {
  return std::ranges::any_of(entries_,
                             [&](const Entry& entry) { return course.rows.contains(entry.gateway_port); });
}

}  // namespace kiln::checks
