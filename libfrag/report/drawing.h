// SPDX-License-Identifier: Apache-2.0
//
// Draws SVG figures. Coordinates are pixels from the top left; a style is a list of SVG attributes.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"

namespace frag {

struct Figure {
  std::string name;     // its file name: "confusion.svg", "roc-1.svg"
  std::string caption;  // plain text
  std::string svg;      // an <svg> element for HTML; file() adds the namespace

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

  // Draws a circle with the tooltip `title`.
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

  // Draws the bold letter that labels a panel of the figure.
  void letter(double x, double y, const std::string& letter) {
    content_ += "<text" + at(x, y) + R"( font-size="16" font-weight="bold">)" + letter + "</text>";
  }

  // Draws a line through `points`, each of which is a result of point().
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
