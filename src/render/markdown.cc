#include "render/markdown.h"

#include <string>
#include <string_view>

#include "render/line.h"

namespace kiln::render {

std::string plain(std::string_view text) {
  std::string escaped;
  for (const char letter : one_line(text)) switch (letter) {
      case '&':
        escaped += "&amp;";
        break;
      case '<':
        escaped += "&lt;";
        break;
      case '>':
        escaped += "&gt;";
        break;
      case '@':
        escaped += "&#64;";
        break;
      case '#':
        escaped += "&#35;";
        break;
      case '\\':
      case '`':
      case '*':
      case '_':
      case '[':
      case ']':
      case '~':
      case '|':
        escaped += '\\';
        [[fallthrough]];
      default:
        escaped += letter;
    }
  return escaped;
}

}  // namespace kiln::render
