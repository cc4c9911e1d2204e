// SPDX-License-Identifier: Apache-2.0
//
// Estimates the memory that pugixml will need for an XML text. It can be 25 times the text's size,
// so a limit on bytes alone does not protect.
#pragma once

#include <cstddef>
#include <string_view>

namespace frag {

inline constexpr std::size_t kMaxXmlTreeBytes = std::size_t{1} << 30;

class XmlTreeSize {
 public:
  // Adds the memory for the next piece of the XML text to the estimate.
  void add(std::string_view part) {
    for (const char c : part) {
      if (c == ' ' || c == '\n' || c == '\r' || c == '\t' || c == '\0') continue;
      const bool begins_element = last_ == '<' && c != '/';
      const bool begins_text = last_ == '>' && c != '<';
      if (begins_element || begins_text) bytes_ += kNodeBytes;
      if (c == '=') bytes_ += kAttributeBytes;
      last_ = c;
    }
  }

  bool is_too_large() const { return bytes_ > kMaxXmlTreeBytes; }

 private:
  static constexpr std::size_t kNodeBytes = 64;
  static constexpr std::size_t kAttributeBytes = 40;

  std::size_t bytes_ = 0;
  char last_ = 0;
};

}  // namespace frag
