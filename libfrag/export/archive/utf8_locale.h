// SPDX-License-Identifier: Apache-2.0
//
// Sets the thread's locale to UTF-8 for a scope. Only then does libarchive treat names as UTF-8.
#pragma once

#include <clocale>

namespace frag {

class Utf8Locale {
 public:
  Utf8Locale()
      : utf8_(::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr)), before_(::uselocale(utf8_)) {}
  ~Utf8Locale() {
    ::uselocale(before_);
    if (utf8_ != nullptr) ::freelocale(utf8_);
  }
  Utf8Locale(const Utf8Locale&) = delete;
  Utf8Locale& operator=(const Utf8Locale&) = delete;

 private:
  locale_t utf8_, before_;
};

}  // namespace frag
