// SPDX-License-Identifier: Apache-2.0
//
// Outlines in XML: of ASAP, Aperio ImageScope and LabelMe's web tool. pugixml parses without
// recursion and expands no entities, and the readers look at fixed depths only.
#include <algorithm>
#include <pugixml.hpp>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/outlines/outline_readers.h"
#include "libfrag/labels/xml_size.h"

namespace frag {
namespace {

using pugi::xml_node;

std::string xml_attribute(const xml_node& node, const char* name) {
  return std::string(trimmed(node.attribute(name).as_string()));
}

OutlineCorners xml_corners(const xml_node& parent) {
  std::vector<xml_node> points;
  for (const xml_node& point : parent.children()) {
    if (point.type() == pugi::node_element) points.push_back(point);
  }
  std::stable_sort(points.begin(), points.end(), [](const xml_node& a, const xml_node& b) {
    return a.attribute("Order").as_llong() < b.attribute("Order").as_llong();
  });
  OutlineCorners corners;
  corners.reserve(points.size());
  for (const xml_node& point : points) {
    corners.push_back(
        {coordinate_in(xml_attribute(point, "X")), coordinate_in(xml_attribute(point, "Y"))});
  }
  return corners;
}

[[noreturn]] void refuse_xml_shape(const std::string& type) {
  throw InvalidOutline("it is of the unknown type " + in_quotes(one_line(type, 40)));
}

void take_asap(const xml_node& annotation, OutlineList& list) {
  const std::string type = xml_attribute(annotation, "Type");
  if (type == "Dot" || type == "PointSet" || type == "Measurement") {
    ++list.found.shapes;
    return;
  }
  if (type != "Polygon" && type != "Spline" && type != "Rectangle") refuse_xml_shape(type);
  OutlineCorners corners = xml_corners(annotation.child("Coordinates"));
  if (type == "Rectangle" && corners.size() == 2)
    corners = rectangle_corners(corners[0], corners[1]);
  const std::string group = xml_attribute(annotation, "PartOfGroup");
  list.add(group == "None" ? "" : group, corners);
}

void read_asap(const xml_node& root, OutlineList& list) {
  list.found.format = OutlineFormat::asap;
  std::uint64_t number = 0;
  for (const xml_node annotation : root.child("Annotations").children("Annotation"))
    list.attempt("annotation " + std::to_string(++number), [&] { take_asap(annotation, list); });
}

// One layer of ImageScope. Its negative regions are cut out of its other regions.
class AperioLayer {
 public:
  AperioLayer(const xml_node& layer, std::uint64_t number, OutlineList& list)
      : layer_(layer), number_(std::to_string(number)), list_(list) {}

  void read() {
    for (const bool negative : {true, false}) {
      std::uint64_t count = 0;
      for (const xml_node region : layer_.child("Regions").children("Region")) {
        ++count;
        if (region.attribute("NegativeROA").as_bool() != negative) continue;
        list_.attempt("layer " + number_ + ", region " + std::to_string(count),
                      [&] { take(region, negative); });
      }
    }
  }

 private:
  void take(const xml_node& node, bool negative) {
    const std::string type = xml_attribute(node, "Type");
    if (xml_attribute(layer_, "Type") == "3") {  // results of an analysis
      ++list_.found.objects;
    } else if (type == "3" || type == "4" || type == "5") {  // arrow, ruler, counter
      ++list_.found.shapes;
    } else if (negative) {
      cut_outs_.push_back(ring_of(node, type));
      bounds_.emplace_back(cut_outs_.back());
    } else {
      add({class_of(node), {ring_of(node, type)}});
    }
  }

  static AnnotationRing ring_of(const xml_node& region, const std::string& type) {
    if (!type.empty() && type != "0" && type != "1" && type != "2") refuse_xml_shape(type);
    OutlineCorners corners = xml_corners(region.child("Vertices"));
    if (corners.size() == 2 && type == "1") corners = rectangle_corners(corners[0], corners[1]);
    if (corners.size() == 2 && type == "2") corners = ellipse_corners(corners[0], corners[1]);
    AnnotationRing ring = ring_of_corners(corners);
    if (ring.empty()) throw InvalidOutline("it has fewer than three corners");
    return ring;
  }

  void add(Region region) {
    const RingBounds bounds(region.rings.front());
    list_.count_corners(cut_outs_.size());  // limits the comparisons too
    for (std::size_t i = 0; i < cut_outs_.size(); ++i) {
      if (!bounds.meets(bounds_[i])) continue;
      list_.count_corners(cut_outs_[i].size());
      region.cut_outs.push_back(cut_outs_[i]);
    }
    list_.add(std::move(region));
  }

  // The first of the places that people write a class into.
  std::string class_of(const xml_node& region) const {
    const xml_node described = layer_.child("Attributes").child("Attribute");
    for (const std::string& name :
         {xml_attribute(layer_, "Name"), xml_attribute(region, "Text"),
          xml_attribute(region.child("Attributes").child("Attribute"), "Value"),
          xml_attribute(described, "Value"), xml_attribute(described, "Name")}) {
      if (!name.empty() && name != "Description") return name;
    }
    const std::string id = xml_attribute(layer_, "Id");
    return "Layer " + (id.empty() ? number_ : id);
  }

  xml_node layer_;
  std::string number_;
  OutlineList& list_;
  std::vector<AnnotationRing> cut_outs_;
  std::vector<RingBounds> bounds_;  // of cut_outs_
};

void read_aperio(const xml_node& root, OutlineList& list) {
  list.found.format = OutlineFormat::aperio;
  std::uint64_t number = 0;
  for (const xml_node layer : root.children("Annotation"))
    AperioLayer(layer, ++number, list).read();
}

void take_labelme_object(const xml_node& object, OutlineList& list) {
  if (object.child("deleted").text().as_bool()) return;
  if (object.child("polygon").empty()) throw InvalidOutline("it has no polygon");
  OutlineCorners corners;
  for (const xml_node point : object.child("polygon").children("pt"))
    corners.push_back(
        {coordinate_in(point.child_value("x")), coordinate_in(point.child_value("y"))});
  list.add(object.child_value("name"), corners);
}

void read_labelme_xml(const xml_node& root, OutlineList& list) {
  if (root.child("object").child("bndbox") && !root.select_node("object/polygon")) {
    list.refuse_format(
        "a file of Pascal VOC, which has boxes and no areas; give its masks, as in <labels "
        "SegmentationClass/{stem}.png>, or a table with path, class, xmin, ymin, xmax and "
        "ymax"_spelled);
  }
  list.found.format = OutlineFormat::labelme;
  std::uint64_t number = 0;
  for (const xml_node object : root.children("object"))
    list.attempt("object " + std::to_string(++number), [&] { take_labelme_object(object, list); });
}

}  // namespace

void require_xml_within_limit(std::uint64_t bytes, const OutlineList& list) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{256} << 20;
  if (bytes > kMostBytes) list.refuse("more than 256 MiB of XML; simplify the outlines");
}

void read_xml_outlines(std::string_view text, OutlineList& list) {
  require_xml_within_limit(text.size(), list);
  XmlTreeSize tree;
  tree.add(text);
  if (tree.is_too_large()) {
    list.refuse("its XML would need more than " + format_bytes(kMaxXmlTreeBytes) +
                " of memory; simplify the outlines");
  }
  pugi::xml_document document;
  const pugi::xml_parse_result parsed =
      document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8);
  if (!parsed) {
    const std::string_view before = text.substr(0, static_cast<std::size_t>(parsed.offset));
    list.refuse("not XML: line " +
                std::to_string(1 + std::count(before.begin(), before.end(), '\n')) + ": " +
                parsed.description() + "; correct it, or export the outlines again");
  }
  const xml_node root = document.document_element();
  const std::string_view name = root.name();
  if (name == "ASAP_Annotations") return read_asap(root, list);
  if (name == "Annotations") return read_aperio(root, list);
  if (name == "annotation") return read_labelme_xml(root, list);
  if (name == "annotations" && (root.child("image") || root.child("track")))
    list.refuse_format(
        "a file of CVAT; export the task there as COCO 1.0 or Segmentation mask 1.1");
  list.refuse("XML with the root <" + one_line(name, 40) +
              ">, which is not that of ASAP, Aperio or LabelMe; convert the outlines to GeoJSON");
}

}  // namespace frag
