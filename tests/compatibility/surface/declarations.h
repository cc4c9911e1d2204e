// SPDX-License-Identifier: Apache-2.0
//
// Checks that a declaration of a public header is still what a release has promised.
#pragma once

#include <algorithm>
#include <functional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

namespace released {

inline void expect(bool holds, const std::string& claim) {
  if (!holds) throw std::runtime_error("not true: " + claim);
}

// Compiles only for exactly this type. A new overload is no obstacle, and the linker must find it.
template <typename Function>
void has_function(Function* function) {
  Function* const volatile kept = function;
  expect(kept != nullptr, "a function has an address");
}

template <typename Class, typename Function>
void has_method(Function Class::*method) {
  Function Class::*const volatile kept = method;
  expect(kept != nullptr, "a method has an address");
}

// Converts to T and to nothing else.
template <typename T>
struct Exactly {
  template <typename Wanted>
  requires std::is_same_v<Wanted, T>
  operator Wanted() const { return T{}; }
};

// The struct begins with these members, in this order; new ones may follow. Positional braces
// prove the types, and the addresses prove the order of members with equal types.
template <typename Struct, typename... Types>
void has_members(const std::string& name, Types Struct::*... members) {
  static_assert(std::is_aggregate_v<Struct>);
  const Struct value{Exactly<Types>{}...};
  const std::vector<const void*> addresses{&(value.*members)...};
  expect(std::ranges::is_sorted(addresses, std::less<>()), name + " keeps its members in order");
}

// Programs store enumerators as numbers, so these keep the values 0, 1, ...
template <auto... Enumerators>
constexpr bool counts_from_zero() {
  int next = 0;
  return ((static_cast<int>(Enumerators) == next++) && ...);
}

template <typename T>
constexpr bool kMoves =
    std::is_nothrow_move_constructible_v<T>&& std::is_nothrow_move_assignable_v<T>;

}  // namespace released
