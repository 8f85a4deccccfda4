// The parsers of single values. What one accepts, it also reads back from its own text.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/address.h"
#include "base/address_pool.h"
#include "base/assert.h"
#include "base/ip.h"
#include "base/quote.h"
#include "base/utf8.h"
#include "base/version.h"
#include "base/visible_text.h"
#include "fuzz.h"
#include "model/loss.h"
#include "model/traffic.h"
#include "network/translations.h"

namespace kiln {
namespace {

void check_characters(const std::string& text) {
  std::string joined;
  std::size_t count = 0;
  for (std::string_view rest = text; !rest.empty(); ++count) {
    const Utf8Character character = take_character(rest);
    KILN_ASSERT(character.valid ? encode_character(character.point) == character.bytes
                                : character.bytes.size() == 1);
    KILN_ASSERT(display_width(character.point) <= 2);
    joined += character.bytes;
  }
  KILN_ASSERT(joined == text && count == code_points(text));
  const std::string visible = visible_text(text);
  KILN_ASSERT(visible_text(visible) == visible);
  for (std::string_view rest = visible; !rest.empty();) {
    const Utf8Character character = take_character(rest);
    KILN_ASSERT(character.valid && !is_control_character(character.point));
  }
}

void check_addresses(const std::string& text) {
  if (const auto ip = Ip::parse(text)) KILN_ASSERT(Ip::parse(ip->text()) == ip);
  if (const auto address = IpInterface::parse(text))
    KILN_ASSERT(IpInterface::parse(address->text()) == address);
  if (const auto service = network::ServiceAddress::parse(text))
    KILN_ASSERT(network::ServiceAddress::parse(service->text()) == service);
  if (const auto range = IpRange::parse(text)) {
    const auto again = IpRange::parse(range->first.text() + ".." + range->last.text());
    KILN_ASSERT(again && again->first == range->first && again->last == range->last);
  }
}

void check_words(const std::string& text) {
  if (const auto type = IcmpType::parse(text)) {
    const auto again = IcmpType::parse(type->text);
    KILN_ASSERT((type->v4 || type->v6) && again && again->v4 == type->v4 && again->v6 == type->v6);
  }
  KILN_ASSERT(release_of(upstream_version(text)).size() <= 2);
  KILN_ASSERT(decode_base64(text).size() <= text.size() * 3 / 4);
  KILN_ASSERT(names_subject(text, text) && names_subject(text + '*', text + "more"));
  KILN_ASSERT(!names_subject(text + 'a', text + 'b'));
  const Loss::Status status = read_loss_status(text);
  KILN_ASSERT(status == Loss::Status::reported || to_string(status) == text);
}

}  // namespace
}  // namespace kiln

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = kiln::fuzz::text_of(data, size);
  kiln::check_characters(text);
  kiln::check_addresses(text);
  kiln::check_words(text);
  return 0;
}
