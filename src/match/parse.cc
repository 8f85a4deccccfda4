#include "match/parse.h"

#include <climits>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "match/comparison.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/lexer.h"
#include "match/near_field.h"
#include "match/problem.h"
#include "match/satisfiable.h"

// The grammar:
//
//   expression := term ("&&" term)* | term ("||" term)*
//   term       := ["!"] atom | comparison
//   atom       := "(" expression ")" | "0" | "1" | field | "is_chassis_resident" "(" string ")"
//   comparison := field operator constants | constants operator field [operator constants]
//   field      := name ["[" number [".." number] "]"]
//   constants  := constant | "{" (constant [","])+ "}"

namespace kiln::match {
namespace {

constexpr int kDeepestNesting = 100;  // ovn-controller's limit

Operator operator_of(const Token& token) {
  using enum Operator;
  for (const Operator op : {equal, not_equal, less, less_equal, greater, greater_equal})
    if (token.is(to_string(op))) return op;
  return none;
}

bool is_ascending(Operator op) {
  return op == Operator::less || op == Operator::less_equal;
}
bool is_descending(Operator op) {
  return op == Operator::greater || op == Operator::greater_equal;
}

/// The operator that gives the same result when the operands change sides.
Operator mirrored(Operator op) {
  using enum Operator;
  if (is_ascending(op)) return op == less ? greater : greater_equal;
  if (is_descending(op)) return op == greater ? less : less_equal;
  return op;
}

/// Advice for tokens that belong to other filter languages; empty for any other token.
std::string advice_for(const Token& token) {
  if (token.is("=") || token.text == "eq" || token.text == "in") return "did you mean `==`?";
  if (token.is(",") || token.is(";") || token.text == "and" || token.text == "AND")
    return "join conditions with `&&`";
  if (token.text == "or" || token.text == "OR") return "join alternatives with `||`";
  if (token.is("-") || token.is("..")) return "write a range as in `80 <= tcp.dst <= 90`";
  if (token.is(":")) return "test the port separately, as in `&& tcp.dst == 80`";
  if (token.is("[")) return "write a set in braces, as in `{80, 443}`";
  return "";
}

/// A recursive descent parser. After the first error it sees only the end of the text, so every loop stops.
class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text), lexer_(text) { advance(); }

  Parsed run() {
    if (token_.kind == Token::Kind::end)
      fail({0, text_.size()}, "missing condition", "write `1` to select every packet");
    Expression whole = expression();
    if (token_.is(")")) fail(token_.range, "unmatched `)`", "remove it, or add the opening `(`");
    if (token_.kind != Token::Kind::end) unexpected("`&&` or `||`", "join conditions with `&&` or `||`");
    if (error_) return {.problems = {std::move(*error_)}};
    for (Problem& problem : contradictions(whole, text_)) warnings_.push_back(std::move(problem));
    return {.expression = std::move(whole),
            .problems = std::move(warnings_),
            .open_comment = lexer_.open_comment()};
  }

 private:
  void report(Problem problem) {
    if (error_) return;
    if (problem.kind != Problem::Kind::error) return warnings_.push_back(std::move(problem));
    error_ = std::move(problem);
    token_ = {};
  }

  void fail(Range range, std::string message, std::string help) {
    report({.range = range, .message = std::move(message), .help = std::move(help)});
  }

  void unexpected(const std::string& expected, const std::string& help) {
    if (error_) return;
    if (token_.kind == Token::Kind::invalid) return fail(token_.range, token_.message, token_.help);
    if (token_.kind == Token::Kind::end)
      return fail(previous_, "expected " + expected + " after `" + std::string(previous_.in(text_)) + '`',
                  help);
    const std::string advice = advice_for(token_);
    fail(token_.range, "expected " + expected + ", found `" + std::string(token_.text) + '`',
         advice.empty() ? help : advice);
  }

  void advance() {
    if (error_) return;
    previous_ = token_.range;
    token_ = lexer_.next();
  }

  bool accept(std::string_view symbol) {
    if (!token_.is(symbol)) return false;
    advance();
    return true;
  }

  void close(std::string_view symbol) {
    const std::string quoted = '`' + std::string(symbol) + '`';
    if (!accept(symbol)) unexpected(quoted, "add the closing " + quoted);
  }

  Range since(std::size_t begin) const { return {begin, previous_.end}; }

  Expression expression() {
    const std::size_t begin = token_.range.begin;
    Expression first = term();
    if (!token_.is("&&") && !token_.is("||")) return first;
    const std::string_view joiner = token_.text;
    Expression list{.kind = joiner == "&&" ? Expression::Kind::all : Expression::Kind::any};
    list.operands.push_back(std::move(first));
    while (accept(joiner)) list.operands.push_back(term());
    if (token_.is("&&") || token_.is("||"))
      fail(token_.range, "`&&` and `||` are mixed without parentheses", "group them, as in `a && (b || c)`");
    list.range = since(begin);
    return list;
  }

  Expression term() {
    const std::size_t begin = token_.range.begin;
    if (!accept("!")) return primary(false);
    Expression negation{.kind = Expression::Kind::negation};
    negated_ = !negated_;
    negation.operands.push_back(primary(true));
    negated_ = !negated_;
    negation.range = since(begin);
    return negation;
  }

  Expression primary(bool after_not) {
    const std::size_t begin = token_.range.begin;
    if (token_.is("(")) return parenthesised();
    Expression result;
    if (token_.kind == Token::Kind::name && Lexer(lexer_).next().is("("))
      result = function();
    else if (token_.kind == Token::Kind::name)
      result = field_first(after_not);
    else if (token_.kind == Token::Kind::constant || token_.is("{"))
      result = constant_first(after_not);
    else
      unexpected("a condition", "write a condition such as `tcp.dst == 80`");
    result.range = since(begin);
    return result;
  }

  Expression parenthesised() {
    const std::size_t begin = token_.range.begin;
    if (depth_ == kDeepestNesting) {
      fail(token_.range, "parentheses are nested too deeply",
           "use at most " + std::to_string(kDeepestNesting) + " levels");
      return {};
    }
    advance();
    ++depth_;
    Expression inner = expression();
    --depth_;
    close(")");
    inner.range = since(begin);
    return inner;
  }

  Expression function() {
    if (token_.text != "is_chassis_resident")
      fail(token_.range, "unknown function `" + std::string(token_.text) + '`',
           token_.text == "not" ? "negate with `!`"
                                : "put `&&`, `||` or `==` before the `(`; sets are written as `{1, 2}`");
    advance();
    advance();
    if (token_.kind != Token::Kind::constant || token_.constant.kind != Constant::Kind::string)
      unexpected("the name of a port", "put the name in double quotes");
    Expression call{.kind = Expression::Kind::chassis_resident, .name = token_.constant.name};
    advance();
    close(")");
    return call;
  }

  Expression field_first(bool after_not) {
    Comparison comparison;
    read_field(comparison);
    if (token_.is("=") || token_.text == "in" || token_.text == "eq" || token_.kind == Token::Kind::invalid)
      unexpected("an operator", "");
    if (read_operator(comparison, after_not)) read_constants(comparison);
    return checked(std::move(comparison));
  }

  Expression constant_first(bool after_not) {
    const Token first = token_;
    Comparison left;
    read_constants(left);
    if (!read_operator(left, after_not)) {
      if (first.decimal && first.constant.number() <= 1) return {.truth = first.constant.number() == 1};
      if (first.constant.kind == Constant::Kind::variable)
        return {.kind = Expression::Kind::variable, .name = first.constant.name};
      unexpected("an operator", "compare the value with a field, as in `tcp.dst == 80`");
    }
    read_field(left);
    Comparison right{.field = left.field, .bits = left.bits, .field_range = left.field_range};
    const Operator written = left.op;
    left.op = mirrored(written);
    if (!read_operator(right, after_not)) return checked(std::move(left));
    read_constants(right);
    if (!(is_ascending(written) && is_ascending(right.op)) &&
        !(is_descending(written) && is_descending(right.op)))
      fail(right.operator_range, "the two operators do not form a range",
           "write a range as in `80 <= tcp.dst <= 90`");
    Expression both{.kind = Expression::Kind::all};
    both.operands.push_back(checked(std::move(left)));
    both.operands.push_back(checked(std::move(right)));
    for (Expression& half : both.operands) half.range = since(first.range.begin);
    return both;
  }

  Expression checked(Comparison comparison) {
    if (!error_)
      for (Problem& problem : check_comparison(comparison, negated_, text_)) report(std::move(problem));
    return {.kind = Expression::Kind::comparison, .comparison = std::move(comparison)};
  }

  void check_name(std::string_view name, Range range) {
    if (name == "not" || name == "NOT")
      return fail(range, "unknown operator `" + std::string(name) + '`', "negate with `!`");
    const Field* field = find_field(name);
    if (!field) return report(unknown_field(name, range));
    if (field->since.empty() && field->removed.empty()) return;
    report({.kind = Problem::Kind::unverified,
            .range = range,
            .message = "release-specific field `" + std::string(name) + '`',
            .help = "check the release of every chassis; the field needs " +
                    (field->since.empty() ? "an OVN older than " + std::string(field->removed)
                                          : "OVN " + std::string(field->since) + " or later")});
  }

  void read_field(Comparison& comparison) {
    if (token_.kind != Token::Kind::name)
      return unexpected("a field", "one side of a comparison must be a field");
    const Range name = token_.range;
    comparison.field = token_.text;
    check_name(comparison.field, name);
    advance();
    if (accept("[")) {
      const int low = bit_number();
      comparison.bits = BitRange{low, accept("..") ? bit_number() : low};
      if (!accept("]")) unexpected("`]`", "write a bit range as in `[0..7]`");
    }
    comparison.field_range = since(name.begin);
  }

  int bit_number() {
    if (!token_.decimal || token_.constant.number() >= INT_MAX)
      unexpected("a bit number", "write a bit range as in `[0..7]`");
    const int number = static_cast<int>(token_.constant.number());
    advance();
    return number;
  }

  bool read_operator(Comparison& comparison, bool after_not) {
    comparison.op = operator_of(token_);
    if (comparison.op == Operator::none) return false;
    comparison.operator_range = token_.range;
    if (after_not)
      fail(token_.range, "a comparison after `!` needs parentheses", "write it as in `!(tcp.dst == 22)`");
    advance();
    return true;
  }

  void read_constants(Comparison& comparison) {
    comparison.braces = accept("{");
    read_constant(comparison);
    while (comparison.braces && !error_) {
      accept(",");
      if (token_.kind != Token::Kind::constant && token_.kind != Token::Kind::name) return close("}");
      read_constant(comparison);
    }
  }

  void read_constant(Comparison& comparison) {
    if (token_.kind != Token::Kind::constant) return unexpected("a value", value_advice(comparison));
    if (token_.constant.kind == Constant::Kind::variable)
      report({.kind = Problem::Kind::unverified,
              .range = token_.range,
              .message = "template variable `" + std::string(token_.text) + "` cannot be checked",
              .help = "check that every chassis defines it in Chassis_Template_Var"});
    comparison.constants.push_back(token_.constant);
    advance();
  }

  std::string value_advice(const Comparison& comparison) const {
    const Field* field = find_field(comparison.field);
    if (field && field->type == Field::Type::port)
      return "write the name of a port in double quotes, or `@GROUP` for a port group";
    return "write a number, an address, `$SET` for an address set, or several values as in `{80, 443}`";
  }

  std::string_view text_;
  Lexer lexer_;
  Token token_;
  Range previous_;
  bool negated_ = false;
  int depth_ = 0;
  std::optional<Problem> error_;
  std::vector<Problem> warnings_;
};

}  // namespace

Parsed parse(std::string_view text) {
  return Parser(text).run();
}

}  // namespace kiln::match
