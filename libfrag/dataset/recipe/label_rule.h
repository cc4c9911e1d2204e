// SPDX-License-Identifier: Apache-2.0
//
// How fragments get their classes: the table [labels] of a recipe, and its form in dataset.json.
//
//   [labels]
//   from = "folder"              # folder | path | csv | mask | geojson | set
//   expression = '(?P<class>[^/]+)/(?P<group>patient-\d+)/'   # matched against a source's path;
//                                # captures class (with from = "path"), group and split
//   file = "labels.csv"          # csv: path,class[,group,split,page,x,y,w,h]; in the image folder
//   columns = { class = "Grade", group = "" }   # csv: titles of its columns; "": none
//   sheet = "2024"               # csv: sheet of a workbook
//   mask = "masks/{stem}.png"    # mask: see label_pattern.h
//   values = { tumour = 255, stroma = "#80ff00" }   # mask: see mask_values.h
//   annotations = "{dir}/{stem}.geojson"            # geojson
//   region = "roi/{stem}.png"    # mask, geojson: where they are valid; a mask or annotations
//   table = "images.csv"         # any: labels/image_table.h; the other keys place what it lacks
//   rest = "background"          # mask, geojson: the class of all that has no other
//   blank = 0                    # mask: one with only this value is not painted yet
//   objects = true               # mask, geojson: each value or outline is an object of its own
//   min_share = 0.5              # mask, geojson: least share of a fragment that its class covers
//   classes = ["a", "b"]         # order of class numbers; sources of other classes are left out
//
// Values and pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/dataset/recipe/mask_values.h"

namespace frag {

enum class LabelsFrom {
  folder,   // the first folder of a source's path
  path,     // a regular expression on the path
  csv,      // a table that lists the sources
  mask,     // an image next to each source, whose pixels give the class
  geojson,  // polygons next to each source, as exported by QuPath
  set,      // IDX and CIFAR files contain the class of each image
};

const char* name_of(LabelsFrom from);
// Errc::usage lists the names.
LabelsFrom parse_labels_from(std::string_view name);

// Shares are compared in millionths, so that rounding never decides a label.
inline constexpr std::int64_t kMillion = 1'000'000;

// Largest number of classes within sources: a cell of a LabelMap is a byte, and one value means
// none.
inline constexpr std::size_t kMaxMapClasses = 255;

// What the columns of a table can mean.
inline constexpr std::array<const char*, 10> kColumnRoles = {
    "path", "class", "group", "split", "page", "x", "y", "w", "h", "mpp"};

struct LabelRule {
  LabelsFrom from = LabelsFrom::folder;
  std::string expression;  // RE2 syntax; empty: none
  std::string file;
  std::string mask;
  std::map<std::string, MaskValues> values;
  std::string annotations;
  std::int64_t min_share =
      kMillion / 2;  // in millionths, in [1, kMillion]; read as llround(share * 1e6)
  std::vector<std::string> classes;  // empty: the class names found, sorted as bytes
  // Titles of a table's columns, by kColumnRoles. An empty title: no column has this role.
  std::map<std::string, std::string> columns;
  std::string sheet;  // of a workbook; empty: the first with a table
  std::string rest;   // the class outside all outlines, or of all other values; empty: none
  std::optional<MaskValues> blank{};  // a mask with only these values has no labels
  std::string region{};
  std::string table{};
  bool objects = false;

  // Whether rows give groups and further columns.
  bool has_rows() const { return from == LabelsFrom::csv || !table.empty(); }
  // False if only `table` can label an image.
  bool places_files() const {
    return (from != LabelsFrom::csv && !within_sources()) || !(file + mask + annotations).empty();
  }

  // True if the class of a fragment depends on its position in the source.
  bool within_sources() const { return from == LabelsFrom::mask || from == LabelsFrom::geojson; }

  // Errc::usage names the key, its value and what to do: a key that `from` needs is missing, a key
  // that it does not use is set, or a value is out of range.
  void validate() const;

  bool operator==(const LabelRule&) const = default;
};

// Sets `key` of the table to `value`, as written in the recipe; Errc::usage for an unknown key or a
// value of the wrong type.
void set_key(LabelRule& rule, const std::string& key, const Json& value);

// The keys of the table that a command line gives as options of their own.
inline constexpr std::array<std::string_view, 9> kLabelOptions{
    "columns", "values", "rest", "blank", "min_share", "expression", "region", "table", "objects"};

// Whether `name` ends like a table, also one in a format that is only refused by name.
bool is_table_name(std::string_view name);

// The table, pattern or expression that gives the classes, as --labels names it; else empty.
std::string labels_text(const LabelRule& rule);

// Only "from" and the keys that differ from their defaults.
Json to_json(const LabelRule& rule);
// Validates the result; Errc::bad_input names `what`.
LabelRule label_rule_from_json(const Json& json, const std::string& what);

// The classes in numerical order, as far as the rule defines them: its list, else the names in a
// mask's values with the rest; empty if they depend on the sources.
std::vector<std::string> named_classes(const LabelRule& rule);

// Whether that class lies between the objects, of which all others consist. It is the one that is
// named background, else that of the value 0, else the rest.
bool is_ground(const LabelRule& rule, const std::string& name);

// Why `name` cannot be the name of a class, as in "is empty"; "" if it can. Exports create folders
// with these names.
std::string class_name_problem(std::string_view name);

}  // namespace frag
