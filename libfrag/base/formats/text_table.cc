// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/formats/text_table.h"

#include <algorithm>
#include <numeric>

namespace frag::trainer {
namespace {

using Rows = std::vector<std::vector<std::string>>;
using Widths = std::vector<std::size_t>;

constexpr std::size_t kGap = 2;
constexpr std::size_t kShortHeading = 11;      // headings are not elided below this
constexpr std::size_t kShortFirstColumn = 27;  // nor cells of the first column

bool continues_character(char c) {
  return (static_cast<unsigned char>(c) & 0xc0) == 0x80;
}

// The first `count` characters.
std::string first_characters(const std::string& text, std::size_t count) {
  std::size_t end = 0;
  for (; end < text.size(); ++end) {
    if (!continues_character(text[end]) && count-- == 0) break;
  }
  return text.substr(0, end);
}

// The last `count` characters.
std::string last_characters(const std::string& text, std::size_t count) {
  std::size_t begin = text.size();
  while (begin > 0 && count > 0) {
    if (!continues_character(text[--begin])) --count;
  }
  return text.substr(begin);
}

// The widest cell of column `c`, from row `first` on.
std::size_t widest(const Rows& rows, std::size_t c, std::size_t first) {
  std::size_t width = 0;
  for (std::size_t r = first; r < rows.size(); ++r) width = std::max(width, text_width(rows[r][c]));
  return width;
}

std::size_t total_of(const Widths& widths) {
  return std::accumulate(widths.begin(), widths.end(), kGap * (widths.size() - 1));
}

// The widths of the columns, shortened toward `width` as far as the limits allow.
Widths fitting_widths(const Rows& rows, std::size_t width) {
  Widths widths(rows.front().size()), least(rows.front().size());
  for (std::size_t c = 0; c < widths.size(); ++c) {
    widths[c] = widest(rows, c, 0);
    least[c] = c == 0 ? kShortFirstColumn : std::max(widest(rows, c, 1), kShortHeading);
    // A block needs room for the first column and one other.
    if (c > 0) least[c] = std::min(least[c], width - kShortFirstColumn - kGap);
  }
  while (total_of(widths) > width) {
    std::size_t longest = 0;
    for (std::size_t c = 1; c < widths.size(); ++c) {
      if (widths[c] > least[c] && (longest == 0 || widths[c] > widths[longest])) longest = c;
    }
    if (longest == 0) break;
    --widths[longest];
  }
  const std::size_t total = total_of(widths);
  if (total > width && widths[0] > least[0])
    widths[0] -= std::min(widths[0] - least[0], total - width);
  return widths;
}

// The first column and the columns [begin, end).
std::string block(const Rows& rows, const Widths& widths, std::size_t begin, std::size_t end) {
  std::string out;
  for (const auto& row : rows) {
    const std::string first = elided(row[0], widths[0]);
    out += first + std::string(widths[0] - text_width(first), ' ');
    for (std::size_t c = begin; c < end; ++c) {
      const std::string cell = elided(row[c], widths[c]);
      out += std::string(kGap + widths[c] - text_width(cell), ' ') + cell;
    }
    out.erase(out.find_last_not_of(' ') + 1);
    out += "\n";
  }
  return out;
}

}  // namespace

std::size_t text_width(const std::string& text) {
  return text.size() -
         static_cast<std::size_t>(std::count_if(text.begin(), text.end(), continues_character));
}

std::string elided(const std::string& text, std::size_t width) {
  if (text_width(text) <= width) return text;
  const std::size_t end = (width - 1) / 2;
  return first_characters(text, width - 1 - end) + "\u2026" + last_characters(text, end);
}

std::string TextTable::text(std::size_t width) const {
  const Widths widths = fitting_widths(rows_, width);
  std::string out;
  std::size_t begin = 1;
  do {
    std::size_t end = begin, used = widths[0];
    while (end < widths.size() && (end == begin || used + kGap + widths[end] <= width)) {
      used += kGap + widths[end++];
    }
    out += (begin == 1 ? "" : "\n") + block(rows_, widths, begin, end);
    begin = end;
  } while (begin < widths.size());
  return out;
}

}  // namespace frag::trainer
