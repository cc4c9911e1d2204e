// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/label_rule.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_key_error.h"
#include "libfrag/dataset/recipe/path_rule.h"

namespace frag {
namespace {

struct FromName {
  LabelsFrom from;
  const char* name;
};
constexpr FromName kFroms[] = {{LabelsFrom::folder, "folder"},   {LabelsFrom::path, "path"},
                               {LabelsFrom::csv, "csv"},         {LabelsFrom::mask, "mask"},
                               {LabelsFrom::geojson, "geojson"}, {LabelsFrom::set, "set"}};
constexpr const char* kDefaultFile = "labels.csv";

[[noreturn]] void fail(const std::string& key, const std::string& why) {
  throw LabelKeyError(key, why);
}

std::string text_of(const std::string& key, const Json& value) {
  if (!value.is_string()) fail(key, "is " + value.dump() + "; it must be a string");
  return value.get<std::string>();
}

// `what` names it in an error, as in "tumour = ".
MaskValues mask_values_of(const char* key, const std::string& what, const Json& value) {
  std::vector<std::string> parts;
  for (const Json& part : value.is_array() ? value : Json::array({value}))
    parts.push_back(part.is_string() ? part.get<std::string>() : part.dump());
  if (const std::optional<MaskValues> values = MaskValues::parse(join(parts, "+"))) return *values;
  fail(key, what + value.dump() +
                " is neither a number from 0 to 2^31 - 1, a colour as in \"#80ff00\", nor a range "
                "as in \"1-200\"");
}

Json mask_values_json(const MaskValues& values) {
  const auto number = number_in_mask(values.single().value_or(kTransparent));
  return number ? Json(*number) : Json(values.text());
}

std::int64_t share_of(const Json& value) {
  const double share = value.is_number() ? value.get<double>() : -1;
  if (!(share > 0 && share <= 1)) {
    fail("min_share",
         "is " + value.dump() + "; it must be a share of a fragment, above 0 and at most 1");
  }
  return std::max<std::int64_t>(1, std::llround(share * static_cast<double>(kMillion)));
}

void require_pattern(const std::string& key, const std::string& pattern,
                     const std::string& example) {
  if (pattern.empty())
    fail(key,
         "is missing; it gives the files' location, as in " + key + " = " + in_quotes(example));
  std::string problem = pattern_problem(pattern);
  const std::string ending = lower_extension(pattern);
  const bool may_list_images = key == "annotations" && (ending == ".json" || ending == ".xml");
  if (problem.empty() && !is_per_source(pattern) && !may_list_images)
    problem = "is the same file for all sources; use {name} or {stem} in it";
  if (problem.empty()) return;
  const std::string words = in_quotes(pattern) + " " + problem;
  throw LabelKeyError(key, "= " + words, words);
}

void check_mask_classes(const LabelRule& rule) {
  if (rule.values.empty())
    fail("values",
         "is missing; it must map each class to its value in the mask, as in <values "
         "matrix=0,pore=255>"_spelled);
  for (const auto& [name, values] : rule.values) {
    const std::string problem = class_name_problem(name);
    if (!problem.empty()) fail("values", "has the class " + in_quotes(name) + ", which " + problem);
    for (auto other = rule.values.begin(); other->first != name; ++other) {
      if (const std::optional<MaskColour> both = values.shared_with(other->second)) {
        fail("values", "gives " + in_quotes(other->first) + " and " + in_quotes(name) +
                           " the same " + mask_values_json(*both).dump());
      }
    }
    if (!rule.classes.empty() &&
        std::find(rule.classes.begin(), rule.classes.end(), name) == rule.classes.end()) {
      fail("classes", "does not list " + in_quotes(name) + ", which is in labels.values; add it");
    }
  }
}

void check_classes(const LabelRule& rule) {
  std::set<std::string> seen;
  for (const std::string& name : rule.classes) {
    const std::string problem = class_name_problem(name);
    if (!problem.empty()) fail("classes", "has " + in_quotes(name) + ", which " + problem);
    if (!seen.insert(name).second) fail("classes", "lists " + in_quotes(name) + " twice");
    if (rule.from == LabelsFrom::mask && !rule.values.contains(name) && name != rule.rest) {
      fail("classes",
           "lists " + in_quotes(name) + ", for which labels.values has no value; add one");
    }
  }
  if (rule.within_sources() &&
      std::max(named_classes(rule).size(), rule.values.size()) > kMaxMapClasses) {
    fail("classes", "has more than " + std::to_string(kMaxMapClasses) +
                        " entries, the limit for masks and annotations");
  }
}

// { class = "Grade" }, or from a command line "class=Grade,group=".
void set_columns(LabelRule& rule, const Json& value) {
  if (value.is_object()) {
    for (const auto& [role, title] : value.items()) rule.columns[role] = text_of("columns", title);
    return;
  }
  std::string* title = nullptr;
  for (const std::string& part : split_text(text_of("columns", value), ',')) {
    if (const std::size_t equals = part.find('='); equals != std::string::npos) {
      title = &rule.columns[std::string(trimmed(part.substr(0, equals)))];
      *title = trimmed(part.substr(equals + 1));
    } else if (title != nullptr) {
      *title += "," + part;
    } else {
      fail("columns",
           "is " + in_quotes(printable(part)) + "; write it as in class=Grade,group=Patient");
    }
  }
}

// { tumour = 255 }, or from a command line "tumour=255,stroma=#80ff00".
void set_values(LabelRule& rule, const Json& value) {
  if (value.is_object()) {
    for (const auto& [name, colour] : value.items())
      rule.values[name] = mask_values_of("values", name + " = ", colour);
    return;
  }
  if (!value.is_string())
    fail("values", "is " + value.dump() + "; write it as in { tumour = 255 }");
  const std::string text = value.get<std::string>();
  require_utf8(text, "a dataset");
  rule.values.clear();
  rule.classes.clear();
  for (const std::string& part : split_text(text, ',')) {
    const std::size_t equals = part.rfind('=');
    if (equals == std::string::npos)
      fail("values", "has " + in_quotes(part) + "; write it as in tumour=255,stroma=#80ff00");
    const std::string name = normal_form(trimmed(part.substr(0, equals)));
    const std::string written(trimmed(part.substr(equals + 1)));
    const std::optional<std::int64_t> number = parse_integer(written);
    rule.values[name].add(
        mask_values_of("values", name + " = ", number ? Json(*number) : Json(written)));
  }
}

void check_rest(const LabelRule& rule) {
  if (rule.rest.empty()) return;
  if (const std::string problem = class_name_problem(rule.rest); !problem.empty())
    fail("rest", "is " + in_quotes(printable(rule.rest)) + ", which " + problem);
  if (!rule.classes.empty() && std::ranges::count(rule.classes, rule.rest) == 0)
    fail("classes", "does not list " + in_quotes(rule.rest) + ", which is labels.rest; add it");
}

void check_columns(const LabelRule& rule) {
  const std::vector<std::string> roles(kColumnRoles.begin(), kColumnRoles.end());
  for (const auto& [role, title] : rule.columns) {
    if (std::find(roles.begin(), roles.end(), role) == roles.end())
      fail("columns", "has an unknown key: " + is_none_of(role, roles));
    if (!is_utf8(title)) fail("columns", "has a title that is not UTF-8");
    if (title.empty() && (role == "path" || role == "class"))
      fail("columns", "has no title for " + role + ", but a table needs this column");
  }
}

// A key of another kind of labels is an error; ignoring it would label by something else.
void refuse_strangers(const LabelRule& rule) {
  const auto only_for = [&rule](bool fits, const std::string& from, const std::string& use,
                                std::initializer_list<std::pair<const char*, bool>> keys) {
    for (const auto& [key, is_set] : keys) {
      if (!is_set || fits) continue;
      throw LabelKeyError(
          key, "requires from = " + from + ", but from is " + in_quotes(name_of(rule.from)),
          "is for " + use);
    }
  };
  const std::string example = " name them with <labels>, as in 'masks/{stem}.png'"_spelled;
  only_for(rule.from == LabelsFrom::csv, R"("csv")",
           "a table; name it with <labels>, as in labels.csv"_spelled,
           {{"file", !rule.file.empty()},
            {"columns", !rule.columns.empty()},
            {"sheet", !rule.sheet.empty()}});
  only_for(rule.from == LabelsFrom::mask, R"("mask")", "masks;" + example,
           {{"mask", !rule.mask.empty()},
            {"values", !rule.values.empty()},
            {"blank", rule.blank.has_value()}});
  only_for(rule.from == LabelsFrom::geojson, R"("geojson")", "outlines",
           {{"annotations", !rule.annotations.empty()}});
  only_for(rule.within_sources(), R"("mask" or "geojson")", "masks and outlines;" + example,
           {{"rest", !rule.rest.empty()},
            {"region", !rule.region.empty()},
            {"objects", rule.objects},
            {"min_share", rule.min_share != LabelRule().min_share}});
}

void check_expression(const LabelRule& rule) {
  if (rule.expression.empty()) {
    if (rule.from == LabelsFrom::path) {
      fail("expression",
           "is missing; from = \"path\" needs it to capture the class, as in '(?P<class>[^/]+)/'");
    }
    return;
  }
  const PathRule path(rule.expression);
  if (rule.from == LabelsFrom::path && !path.captures_class()) {
    fail("expression", "= " + in_quotes(rule.expression) +
                           " captures no class; mark the class's part as in (?P<class>[^/]+)");
  }
  if (rule.from != LabelsFrom::path && path.captures_class()) {
    fail("expression", "= " + in_quotes(rule.expression) + " captures a class, but from is " +
                           in_quotes(name_of(rule.from)) + "; write from = \"path\"");
  }
}

}  // namespace

const char* name_of(LabelsFrom from) {
  for (const auto& row : kFroms) {
    if (row.from == from) return row.name;
  }
  return "";
}

LabelsFrom parse_labels_from(std::string_view name) {
  for (const auto& row : kFroms) {
    if (row.name == name) return row.from;
  }
  fail("from", "= " + is_none_of(name, {"folder", "path", "csv", "mask", "geojson", "set"}));
}

std::vector<std::string> named_classes(const LabelRule& rule) {
  if (!rule.classes.empty()) return rule.classes;
  std::set<std::string> names;
  for (const auto& [name, values] : rule.values) names.insert(name);
  if (rule.from == LabelsFrom::mask && !rule.rest.empty()) names.insert(rule.rest);
  return {names.begin(), names.end()};
}

bool is_ground(const LabelRule& rule, const std::string& name) {
  const auto is_named_so = [](const std::string& one) { return without_case(one) == "background"; };
  if (is_named_so(name) || is_named_so(rule.rest) ||
      std::ranges::any_of(rule.values, [&](const auto& one) { return is_named_so(one.first); }))
    return is_named_so(name);
  for (const auto& [own, values] : rule.values) {
    if (values.contains(0)) return own == name;
  }
  return name == rule.rest;
}

std::string class_name_problem(std::string_view name) {
  if (name.empty()) return "is empty";
  if (name == "." || name == "..") return "cannot be the name of a folder";
  for (const char c : name) {
    if (c == '/' || c == '\\') return "has a slash; class names are used as folder names";
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) return "has a control character";
  }
  return is_utf8(name) ? "" : "is not UTF-8";
}

void LabelRule::validate() const {
  refuse_strangers(*this);
  for (const std::string* text : {&file, &mask, &annotations, &region, &table})
    require_utf8(*text, "a dataset");
  check_expression(*this);
  if (const std::string problem = pattern_problem(region); !problem.empty())
    fail("region", "= " + in_quotes(region) + " " + problem);
  const bool needs_place = table.empty() || places_files();
  if (from == LabelsFrom::csv && file.empty() && needs_place) {
    fail("file", std::string("is missing; give the name of the table, as in file = \"") +
                     kDefaultFile + "\"");
  }
  if (from == LabelsFrom::mask) {
    if (needs_place) require_pattern("mask", mask, "masks/{stem}.png");
    if (values.size() <= kMaxMapClasses) check_mask_classes(*this);
  }
  if (from == LabelsFrom::geojson && needs_place)
    require_pattern("annotations", annotations, "{dir}/{stem}.geojson");
  check_classes(*this);
  if (!columns.empty() && file.empty())
    fail("columns", "is for a table of labels; the columns of a table of images have fixed titles");
  check_columns(*this);
  check_rest(*this);
  if (min_share < 1 || min_share > kMillion) {
    fail("min_share",
         "is " + std::to_string(min_share) + " millionths; it must be from 1 to 1000000");
  }
}

void set_key(LabelRule& rule, const std::string& key, const Json& value) {
  if (key == "from") {
    rule.from = parse_labels_from(text_of(key, value));
  } else if (key == "expression") {
    rule.expression = text_of(key, value);
  } else if (key == "file") {
    rule.file = text_of(key, value);
  } else if (key == "columns") {
    set_columns(rule, value);
  } else if (key == "sheet") {
    rule.sheet = text_of(key, value);
  } else if (key == "mask") {
    rule.mask = text_of(key, value);
  } else if (key == "annotations") {
    rule.annotations = text_of(key, value);
  } else if (key == "region") {
    rule.region = text_of(key, value);
  } else if (key == "table") {
    rule.table = text_of(key, value);
  } else if (key == "min_share") {
    rule.min_share = share_of(value);
  } else if (key == "values") {
    set_values(rule, value);
  } else if (key == "rest") {
    rule.rest = text_of(key, value);
  } else if (key == "blank") {
    rule.blank =
        value == "none" ? std::nullopt : std::optional(mask_values_of("blank", "= ", value));
  } else if (key == "objects") {
    rule.objects = value == true || value == "true";
    if (!rule.objects && value != false && value != "false")
      fail(key, "is " + value.dump() + "; it must be true or false");
  } else if (key == "classes") {
    if (!value.is_array()) fail(key, "is " + value.dump() + "; write it as in [\"a\", \"b\"]");
    for (const Json& name : value) rule.classes.push_back(text_of(key, name));
  } else {
    throw Error(Errc::usage,
                in_quotes(key) +
                    " is not a key of labels; the keys are from, expression, file, mask, values, " +
                    "annotations, region, rest, blank, objects, min_share, classes, columns, sheet "
                    "and table");
  }
}

std::string labels_text(const LabelRule& rule) {
  if (!rule.places_files()) return rule.table;
  return rule.from == LabelsFrom::path ? rule.expression : rule.file + rule.mask + rule.annotations;
}

bool is_table_name(std::string_view name) {
  static const std::set<std::string> kEndings = {".txt",  ".tab", ".xlsx",    ".xlsm",  ".xls",
                                                 ".xlsb", ".ods", ".numbers", ".jsonl", ".ndjson"};
  const std::string ending = lower_extension(name);
  return ending == ".csv" || ending == ".tsv" ||
         (kEndings.contains(ending) && name.find('{') == std::string_view::npos);
}

Json to_json(const LabelRule& rule) {
  const LabelRule defaults;
  Json json = {{"from", name_of(rule.from)}};
  const auto add_text = [&json](const char* key, const std::string& text) {
    if (!text.empty()) json[key] = text;
  };
  add_text("expression", rule.expression);
  add_text("file", rule.file);
  if (!rule.columns.empty()) json["columns"] = rule.columns;
  add_text("sheet", rule.sheet);
  add_text("mask", rule.mask);
  for (const auto& [name, colour] : rule.values) json["values"][name] = mask_values_json(colour);
  add_text("annotations", rule.annotations);
  add_text("region", rule.region);
  add_text("table", rule.table);
  add_text("rest", rule.rest);
  if (rule.objects) json["objects"] = true;
  if (rule.blank) json["blank"] = mask_values_json(*rule.blank);
  if (rule.min_share != defaults.min_share) {
    json["min_share"] = static_cast<double>(rule.min_share) / static_cast<double>(kMillion);
  }
  if (!rule.classes.empty()) json["classes"] = rule.classes;
  return json;
}

LabelRule label_rule_from_json(const Json& json, const std::string& what) {
  LabelRule rule;
  try {
    if (!json.is_object()) throw Error(Errc::usage, "labels is not a table");
    for (const auto& [key, value] : json.items()) set_key(rule, key, value);
    rule.validate();
  } catch (const Error& error) {
    throw Error(Errc::bad_input, what + ": " + error.what());
  }
  return rule;
}

}  // namespace frag
