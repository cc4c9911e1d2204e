// SPDX-License-Identifier: Apache-2.0
//
// Texts, numbers and images as HTML. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/image.h"

namespace frag {

// The style sheet of all pages: for print, light and dark screens, and phones.
extern const char* const kReportStyle;

// A complete page that loads no other files: `title` is plain text, `more_style` follows
// kReportStyle, `header` and `body` are HTML. The header ends with a link to each <h2> of the body.
std::string html_page(const std::string& title, const std::string& more_style,
                      const std::string& header, std::string body);

// A row of large numbers with their names; both are plain text.
std::string html_figures(const std::vector<std::pair<std::string, std::string>>& figures);

// Escapes `text` for use between tags or in a quoted attribute: & < > " ' become entities.
std::string html_text(std::string_view text);

// RFC 4648, with padding.
std::string base64(std::string_view bytes);

// An <img> with its image embedded as a JPEG. `alt` is plain text.
std::string html_picture(const Image& picture, std::string_view alt);

// The same, enlarged to the window by a click or a key, without a script.
std::string html_zoomable(const Image& picture, std::string_view alt);

// Points in their own colours along a line; the first member is the place in [0, 1]. Hidden from
// screen readers.
std::string html_points(const std::vector<std::pair<double, Colour>>& points);

// A bar that is filled to `share` in [0, 1]. Hidden from screen readers, because the number is next
// to it.
std::string html_bar(double share);

// Levels 0 to 255 from left to right. Heights are square roots, because a background would dwarf
// the rest. `alt` is plain text.
std::string html_histogram(const std::vector<std::uint64_t>& levels, std::string_view alt);

// The scale of a heat map from 1 to `most`.
std::string html_heat_scale(std::uint32_t most);

// A small square of a colour.
std::string html_swatch(Colour colour);

// A table with a heading row. Cells are HTML; the first column's cells are row headings. Columns
// whose heading starts with '#' (which is not shown) contain numbers.
std::string html_table(const std::string& caption, const std::vector<std::string>& headings,
                       const std::vector<std::vector<std::string>>& rows);

// A table with a row per key of a JSON object. Values are words: no brackets, and at most six
// digits of a fraction.
std::string html_key_table(const std::string& caption, const Json& object);

}  // namespace frag
