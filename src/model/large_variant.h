#pragma once

#include <cstddef>
#include <type_traits>
#include <variant>

namespace kiln {

template <typename Variant>
class LargeVariant;

/// A std::variant whose constructors, assignments and comparisons are compiled once, in large_variant.cc.
/// With dozens of alternatives, they otherwise add thousands of functions to every unit that uses the type.
template <typename... Alternatives>
class LargeVariant<std::variant<Alternatives...>> : public std::variant<Alternatives...> {
 public:
  using Variant = std::variant<Alternatives...>;

  LargeVariant();
  template <typename T>
    requires(std::is_same_v<T, Alternatives> || ...)
  LargeVariant(T value) : LargeVariant(Source{index_of<T>(), &value}) {}
  LargeVariant(const LargeVariant& other);
  LargeVariant(LargeVariant&& other) noexcept;
  LargeVariant& operator=(const LargeVariant& other);
  LargeVariant& operator=(LargeVariant&& other) noexcept;
  ~LargeVariant();

  bool operator==(const LargeVariant& other) const;

 private:
  /// A value to move from, and the index of its type.
  struct Source {
    std::size_t index;
    void* value;
  };
  explicit LargeVariant(const Source& source);

  template <typename T>
  static consteval std::size_t index_of() {
    std::size_t index = 0;
    for (const bool is_same : {std::is_same_v<T, Alternatives>...}) {
      if (is_same) break;
      ++index;
    }
    return index;
  }
};

}  // namespace kiln
