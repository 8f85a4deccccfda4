#include "ovsdb/record.h"

#include <string>

#include "base/number.h"

namespace kiln::ovsdb {

Result<Record> take_record(std::string_view& content) {
  constexpr std::size_t kLongestHeader = 128;
  std::string_view header = content.substr(0, content.substr(0, kLongestHeader).find('\n'));
  const std::size_t header_size = header.size() + 1;
  const auto take_word = [&] {
    const std::string_view word = header.substr(0, header.find(' '));
    header.remove_prefix(std::min(header.size(), word.size() + 1));
    return word;
  };
  const bool has_magic = take_word() == "OVSDB";
  const std::string_view format = take_word();
  const auto length = number_in<std::size_t>(take_word());
  if (!has_magic || !length || header_size > content.size())
    return fail(ErrorCode::malformed, "a record header");
  if (*length > content.size() - header_size)
    return fail(ErrorCode::malformed,
                "a record of " + std::to_string(*length) + " bytes, but the file is truncated");
  const Record record{format, header, content.substr(header_size, *length)};
  content.remove_prefix(header_size + *length);
  return record;
}

}  // namespace kiln::ovsdb
