// SPDX-License-Identifier: Apache-2.0
//
// Puts a Figure together. Coordinates are pixels from its top-left corner, and a style is a list of
// attributes of SVG.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"

namespace frag {

struct Figure {
  std::string name;     // of its file: "confusion.svg", "roc-1.svg"
  std::string caption;  // plain text
  std::string svg;      // as an element of a page

  std::string file() const {
    return R"(<svg xmlns="http://www.w3.org/2000/svg")" + svg.substr(svg.find(' ')) + "\n";
  }
};

class Drawing {
 public:
  void rectangle(double x, double y, double edge, const std::string& style) {
    content_ +=
        "<rect" + at(x, y) + number("width", edge) + number("height", edge) + " " + style + "/>";
  }

  // A browser shows `title` under the pointer.
  void circle(double x, double y, double radius, const std::string& style,
              const std::string& title) {
    content_ += "<circle" + number("cx", x) + number("cy", y) + number("r", radius) + " " + style +
                "><title>" + html_text(title) + "</title></circle>";
  }

  void text(double x, double y, const char* anchor, const std::string& words, int degrees = 0) {
    content_ += "<text" + at(x, y) + " text-anchor=\"" + anchor + "\"";
    if (degrees != 0)
      content_ += " transform=\"rotate(" + std::to_string(degrees) + " " + point(x, y) + ")\"";
    content_ += ">" + html_text(words) + "</text>";
  }

  // Of a panel.
  void letter(double x, double y, const std::string& letter) {
    content_ += "<text" + at(x, y) + R"( font-size="16" font-weight="bold">)" + letter + "</text>";
  }

  // `points` as point() gives them.
  void line(const std::vector<std::string>& points, const std::string& style) {
    content_ += "<path d=\"M" + join(points, "L") + "\" " + style + "/>";
  }

  static std::string point(double x, double y) {
    return format_fixed(x, 1) + " " + format_fixed(y, 1);
  }

  Figure finish(std::string name, std::string caption, double width, double height) const {
    const std::string size = number("width", width) + number("height", height);
    std::string svg =
        "<svg" + size + " viewBox=\"0 0 " + point(width, height) +
        R"(" font-family="Arial, Helvetica, sans-serif" font-size="12" role="img" aria-label=")" +
        html_text(caption) + "\"><rect" + size + " fill=\"white\"/>" + content_ + "</svg>";
    return {std::move(name), std::move(caption), std::move(svg)};
  }

 private:
  static std::string number(const char* name, double value) {
    return std::string(" ") + name + "=\"" + format_fixed(value, 1) + "\"";
  }
  static std::string at(double x, double y) { return number("x", x) + number("y", y); }

  std::string content_;
};

}  // namespace frag
