#include "model/large_variant.h"

#include <array>
#include <utility>

#include "model/action.h"
#include "model/condition.h"
#include "model/fact.h"
#include "model/look.h"

namespace kiln {
namespace {

template <typename Variant, typename T>
Variant variant_from(void* value) {
  return Variant(std::in_place_type<T>, std::move(*static_cast<T*>(value)));
}

template <typename... T>
constexpr std::array kVariantFrom{&variant_from<std::variant<T...>, T>...};

}  // namespace

template <typename... T>
LargeVariant<std::variant<T...>>::LargeVariant() = default;

template <typename... T>
LargeVariant<std::variant<T...>>::LargeVariant(const Source& source)
    : Variant(kVariantFrom<T...>[source.index](source.value)) {}

template <typename... T>
LargeVariant<std::variant<T...>>::LargeVariant(const LargeVariant&) = default;

template <typename... T>
LargeVariant<std::variant<T...>>::LargeVariant(LargeVariant&&) noexcept = default;

template <typename... T>
auto LargeVariant<std::variant<T...>>::operator=(const LargeVariant&) -> LargeVariant& = default;

template <typename... T>
auto LargeVariant<std::variant<T...>>::operator=(LargeVariant&&) noexcept -> LargeVariant& = default;

template <typename... T>
LargeVariant<std::variant<T...>>::~LargeVariant() = default;

template <typename... T>
bool LargeVariant<std::variant<T...>>::operator==(const LargeVariant& other) const {
  return static_cast<const Variant&>(*this) == static_cast<const Variant&>(other);
}

std::strong_ordering operator<=>(const Look& left, const Look& right) {
  return static_cast<const Look::Variant&>(left) <=> static_cast<const Look::Variant&>(right);
}

template class LargeVariant<Action::Variant>;
template class LargeVariant<Condition::Variant>;
template class LargeVariant<Look::Variant>;
template class LargeVariant<Seen::Variant>;

}  // namespace kiln
