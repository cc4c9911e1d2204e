// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/saved_outlines.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "libfrag/base/recode.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag {
namespace {

// Null for UTF-8. JSON and XML begin with an ASCII character, so UTF-16 needs no mark.
const char* outline_encoding(std::string_view bytes) {
  if (bytes.size() < 2) return nullptr;
  if (bytes.starts_with("\xff\xfe") || bytes[1] == 0) return "UTF-16LE";
  if (bytes.starts_with("\xfe\xff") || bytes[0] == 0) return "UTF-16BE";
  return bytes.starts_with("\xef\xbb\xbf") || is_utf8(bytes) ? nullptr : "WINDOWS-1252";
}

class JsonMender {
 public:
  explicit JsonMender(std::string_view text) : rest_(text) {}

  std::string run() {
    while (!rest_.empty()) step();
    return several_ ? "[" + out_ + "]" : std::move(out_);
  }

 private:
  // The last two end a text file of DOS, and begin a record of a JSON sequence.
  static constexpr std::string_view kBlanks = " \t\r\n\x1a\x1e";

  std::string_view take(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  void skip(std::size_t count) {
    for (const char c : take(count)) out_ += c == '\n' ? c : ' ';
  }

  void step() {
    if (kBlanks.contains(rest_.front())) return skip(1);
    if (rest_.starts_with("\u00a0")) return skip(2);
    if (rest_.starts_with("//")) return skip(rest_.find_first_of("\r\n"));
    if (rest_.starts_with("/*")) return skip(std::min(rest_.find("*/", 2), rest_.size()) + 2);
    if (rest_.front() == '"') {
      out_ += take(string_length());
    } else if (std::string_view("{}[],:").find(rest_.front()) != std::string_view::npos) {
      mark(take(1).front());
    } else {
      word(take(rest_.find_first_of("{}[],:\"/ \t\r\n", 1)));
    }
    last_ = out_.size() - 1;
  }

  std::size_t string_length() const {
    std::size_t at = 1;
    while (at < rest_.size() && rest_[at] != '"') at += rest_[at] == '\\' ? 2 : 1;
    return at + 1;
  }

  void mark(char c) {
    const char before = last_ < out_.size() ? out_[last_] : '\0';
    if (c == '}' || c == ']') {
      --depth_;
      if (before == ',') out_[last_] = ' ';
    } else if (c == '{' || c == '[') {
      if (depth_++ == 0 && before == '}') {
        out_ += ',';
        several_ = true;
      }
    }
    out_ += c;
  }

  void word(std::string_view text) {
    const std::string_view size = text.substr(text.starts_with('-') ? 1 : 0);
    const bool is_number = !size.empty() && size.front() >= '0' && size.front() <= '9' &&
                           size.find_first_not_of("0123456789+-.eE") == std::string_view::npos;
    const bool is_huge = is_number && size.find_first_of("eE") != std::string_view::npos &&
                         !std::isfinite(parse_number(text).value_or(INFINITY));
    if (is_huge || size == "NaN" || size == "nan" || size == "Infinity" || size == "inf") {
      out_ += "null";
      return;
    }
    out_ += text;
    // simdjson reads no integer of more than 64 bits.
    if (is_number && size.size() > 18 && size.find_first_of(".eE") == std::string_view::npos)
      out_ += ".0";
  }

  std::string_view rest_;
  std::string out_;
  std::size_t last_ = std::string::npos;  // in out_: the last character that is not a blank
  std::int64_t depth_ = 0;
  bool several_ = false;
};

}  // namespace

std::string_view outline_text(std::string_view bytes, std::string& converted) {
  if (const char* encoding = outline_encoding(bytes)) {
    if (Recoded recoded = recode_to_utf8(bytes, encoding); recoded.is_whole) {
      converted = std::move(recoded.text);
      bytes = converted;
    }
  }
  while (bytes.starts_with("\xef\xbb\xbf")) bytes.remove_prefix(3);
  return bytes;
}

std::string strict_json(std::string_view text) {
  return JsonMender(text).run();
}

}  // namespace frag
