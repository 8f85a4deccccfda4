#include "serve/store/port_text.h"

#include <string_view>
#include <utility>

#include "serve/api/dns_names.h"
#include "serve/api/resources.h"

namespace kiln::serve {

void add_port_state(const ovsdb::Row& row, const std::string& domain, Json& port) {
  const bool is_up = is_router_port(port) || ovsdb::column(row, "up").as_bool().value_or(false);
  port["status"] = is_up && flag(port, "admin_state_up") ? "ACTIVE" : "DOWN";
  port["binding:vif_type"] = "ovs";
  port["binding:vif_details"] = Json::object();
  Json& names = port["dns_assignment"] = Json::array();
  for (const Json& fixed : port.at("fixed_ips")) {
    const std::string host = host_name_of(port, text(fixed, "ip_address"));
    Json& entry = names.emplace_back();
    entry.emplace("hostname", host);
    entry.emplace("ip_address", member(fixed, "ip_address"));
    entry.emplace("fqdn", qualified_name(host, domain) + '.');
  }
}

PortText::PortText(Json port, const ovsdb::Row& row, const std::string& domain)
    : project_(text(port, "project_id")) {
  port["tenant_id"] = project_;
  add_port_state(row, domain, port);
  Json for_admins = Json::object();
  for (const Attribute& attribute : resource_of(Type::port).attributes)
    if (const auto value = attribute.has(kAdminSees) ? port.find(attribute.name) : port.end();
        value != port.end()) {
      for_admins.emplace(attribute.name, std::move(*value));
      port.erase(value);
    }
  const std::string open = to_text(port);
  const std::string closed = to_text(for_admins);
  public_size_ = open.size() - 2;
  members_.reserve(open.size() + closed.size());
  members_.append(open, 1, public_size_).append(",").append(closed, 1, closed.size() - 2);
}

void PortText::append_to(std::string& body, bool is_for_admin) const {
  body.append("{").append(members_, 0, is_for_admin ? members_.size() : public_size_).append("}");
}

}  // namespace kiln::serve
