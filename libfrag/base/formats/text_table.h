// SPDX-License-Identifier: Apache-2.0
//
// A plain-text table for a terminal: the first column is left-aligned, all others right-aligned,
// with two spaces between columns.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace frag::trainer {

// The width that printed tables and lines fit, in columns.
inline constexpr std::size_t kTerminalWidth = 80;

// The number of characters in UTF-8 `text`.
std::size_t text_width(const std::string& text);

// `text` if it has at most `width` characters (at least 1); otherwise its beginning and its end,
// joined by an ellipsis to `width` characters.
std::string elided(const std::string& text, std::size_t width);

class TextTable {
 public:
  explicit TextTable(std::vector<std::string> header) : rows_{std::move(header)} {}

  // As many cells as the header has.
  void add(std::vector<std::string> cells) { rows_.push_back(std::move(cells)); }

  // Every line is ended and has no trailing blanks. Columns are as wide as their widest cell,
  // counted in UTF-8 characters. If the table is wider than `width` (at least 60), long headings
  // lose their middle first, then long cells of the first column; if that is not enough, the
  // columns are split into blocks, each with the first column and separated by an empty line.
  std::string text(std::size_t width = kTerminalWidth) const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace frag::trainer
