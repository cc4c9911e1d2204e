// SPDX-License-Identifier: Apache-2.0
//
// Strict access to the keys of one JSON object from an untrusted sender: a boolean is not a number,
// a fraction is not an integer. Every error is Errc::bad_input and names the object and the key.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"

namespace frag {

class Fields {
 public:
  // `object` must outlive this; messages call it `what`. If that is empty, they give only the
  // reason, for callers that name the key in their own way.
  Fields(const Json& object, std::string what);

  void refuse_others(std::initializer_list<std::string_view> known) const;

  bool has(const char* key) const { return object_.contains(key); }
  const Json& at(const char* key) const;

  std::string text(const char* key) const;
  std::string filled_text(const char* key) const;
  std::vector<std::string> texts(const char* key) const;
  // A SHA-256 in hexadecimal.
  std::string digest(const char* key) const;
  // The enumerator at the position of the value in `words`.
  template <class Enum, std::size_t count>
  Enum word(const char* key, const char* const (&words)[count]) const {
    return static_cast<Enum>(position(key, {words, words + count}));
  }
  std::size_t position(const char* key, const std::vector<std::string>& words) const;
  bool truth(const char* key) const;
  std::int64_t integer(const char* key, std::int64_t least, std::int64_t most) const;
  std::int64_t count(const char* key) const { return integer(key, 0, kLargest); }
  double number(const char* key, double least, double most) const;

  [[noreturn]] void fail(const char* key, const std::string& why) const;

  static constexpr std::int64_t kLargest = std::numeric_limits<std::int64_t>::max();

 private:
  const Json& object_;
  const std::string what_;
};

}  // namespace frag
