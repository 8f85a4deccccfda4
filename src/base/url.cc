#include "base/url.h"

#include <boost/url/encode.hpp>
#include <boost/url/grammar/hexdig_chars.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/pchars.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <boost/url/url.hpp>
#include <cstdint>

namespace kiln {
namespace {

namespace urls = boost::urls;

/// The path and the query, with each byte encoded that is not allowed there.
std::string with_valid_escapes(std::string_view text) {
  constexpr auto kAllowed = urls::pchars + '/' + '?';
  const auto is_digit_at = [&](std::size_t at) {
    return at < text.size() && urls::grammar::hexdig_chars(text[at]);
  };
  std::string valid;
  valid.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at)
    if (kAllowed(static_cast<unsigned char>(text[at])) ||
        (text[at] == '%' && is_digit_at(at + 1) && is_digit_at(at + 2)))
      valid += text[at];
    else
      valid += percent_encoded(text.substr(at, 1));
  return valid;
}

}  // namespace

std::optional<BaseUrl> BaseUrl::parse(std::string_view text) {
  const auto url = urls::parse_uri(text);
  if (!url || (url->scheme_id() != urls::scheme::http && url->scheme_id() != urls::scheme::https) ||
      url->encoded_host().empty() || url->has_userinfo() || url->has_query() || url->has_fragment() ||
      (url->has_port() && url->port_number() == 0))
    return std::nullopt;
  std::string path(url->encoded_path());
  path.erase(path.find_last_not_of('/') + 1);
  return BaseUrl{.is_https = url->scheme_id() == urls::scheme::https,
                 .host = url->host_address(),
                 .port = url->port_number(),
                 .path = std::move(path)};
}

std::string BaseUrl::text() const {
  urls::url url;
  url.set_scheme(is_https ? "https" : "http").set_host_address(host);
  if (port != 0) url.set_port_number(static_cast<std::uint16_t>(port));
  return std::string(url.buffer()) + path;
}

std::optional<std::string> host_of_authority(std::string_view authority) {
  const auto parsed = urls::parse_authority(authority);
  if (!parsed || parsed->has_userinfo()) return std::nullopt;
  return parsed->host_address();
}

std::optional<RequestTarget> RequestTarget::parse(std::string_view text) {
  RequestTarget target;
  if (!text.starts_with('/')) {
    const std::size_t slashes = text.find("://");
    if (slashes == std::string_view::npos) return std::nullopt;
    const std::string_view origin = text.substr(0, text.find_first_of("/?", slashes + 3));
    if (!BaseUrl::parse(origin)) return std::nullopt;
    target.authority = origin.substr(slashes + 3);
    text.remove_prefix(origin.size());
  }
  const std::string valid = (text.starts_with('/') ? "" : "/") + with_valid_escapes(text);
  const auto url = urls::parse_origin_form(valid);
  if (!url) return std::nullopt;
  for (std::string segment : url->segments()) target.segments.push_back(std::move(segment));
  urls::encoding_opts form;
  form.space_as_plus = true;
  for (const urls::param_pct_view parameter : url->encoded_params())
    target.query.emplace_back(parameter.key.decode(form), parameter.value.decode(form));
  return target;
}

std::string percent_encoded(std::string_view text) {
  return urls::encode(text, urls::unreserved_chars);
}

}  // namespace kiln
