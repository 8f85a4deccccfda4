#include "ovsdb/remote.h"

#include <algorithm>
#include <cctype>

#include "base/address.h"
#include "base/number.h"

namespace kiln::ovsdb {
namespace {

std::unexpected<Error> bad_remote(std::string why) {
  return fail(ErrorCode::malformed, std::move(why));
}

bool is_dns_name(std::string_view text) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '.'; };
  const bool is_numeric = text.find_first_not_of("0123456789.") == std::string_view::npos;
  return !is_numeric && text.size() <= 253 && text.front() != '-' && std::ranges::all_of(text, allowed);
}

Result<Remote> parse_host_and_port(Remote::Method method, std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || text.ends_with(']'))
    return bad_remote("the port is missing; OVN uses 6641 for the northbound and 6642 for the southbound");
  const int port = number_in<int>(text.substr(colon + 1)).value_or(0);
  if (port < 1 || port > 65535) return bad_remote("the port must be a number from 1 to 65535");
  std::string_view host = text.substr(0, colon);
  const bool in_brackets = host.starts_with('[') && host.ends_with(']');
  if (in_brackets) host = host.substr(1, host.size() - 2);
  if (!in_brackets && host.contains(':')) return bad_remote("an IPv6 address must be in square brackets");
  if (const auto ip = IpAddress::parse(host)) return Remote{method, ip->text, port};
  if (in_brackets || !is_dns_name(host))
    return bad_remote("the host is neither an IP address nor a DNS name");
  return Remote{method, std::string(host), port};
}

}  // namespace

Result<Remote> Remote::parse(std::string_view text) {
  const std::size_t colon = text.find(':');
  const std::string_view method = text.substr(0, colon);
  const std::string_view rest = colon == std::string_view::npos ? "" : text.substr(colon + 1);
  if (method == "ssl") return parse_host_and_port(Method::ssl, rest);
  if (method == "tcp") return parse_host_and_port(Method::tcp, rest);
  if (method == "pssl" || method == "ptcp" || method == "punix")
    return bad_remote("`" + std::string(method) + ":` is how a server listens; a client connects with `" +
                      std::string(method.substr(1)) + ":`");
  if (method != "unix") return bad_remote("it must begin with `ssl:`, `tcp:` or `unix:`");
  if (rest.empty() || rest.contains('\0')) return bad_remote("the path of the socket is missing or invalid");
  return Remote{Method::unix_socket, std::string(rest), 0};
}

std::string Remote::text() const {
  if (method == Method::unix_socket) return "unix:" + address;
  const std::string host = address.contains(':') ? '[' + address + ']' : address;
  return (method == Method::ssl ? "ssl:" : "tcp:") + host + ':' + std::to_string(port);
}

bool Remote::is_local() const {
  if (method == Method::unix_socket || address == "localhost") return true;
  return IpAddress::parse(address) && (address.starts_with("127.") || address == "::1");
}

}  // namespace kiln::ovsdb
