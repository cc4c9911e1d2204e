// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/croissant.h"

#include <set>

#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"

namespace frag {
namespace {

constexpr const char* kImages = "images";

// The terms of the format, as its authors require them in each file.
Json context() {
  Json terms = {{"@language", "en"},
                {"@vocab", "https://schema.org/"},
                {"sc", "https://schema.org/"},
                {"cr", "http://mlcommons.org/croissant/"},
                {"rai", "http://mlcommons.org/croissant/RAI/"},
                {"dct", "http://purl.org/dc/terms/"},
                {"conformsTo", "dct:conformsTo"},
                {"data", {{"@id", "cr:data"}, {"@type", "@json"}}},
                {"dataType", {{"@id", "cr:dataType"}, {"@type", "@vocab"}}},
                {"examples", {{"@id", "cr:examples"}, {"@type", "@json"}}}};
  for (const char* term : {"citeAs",       "column",    "equivalentProperty",
                           "extract",      "field",     "fileObject",
                           "fileProperty", "fileSet",   "format",
                           "includes",     "key",       "isLiveDataset",
                           "jsonPath",     "md5",       "parentField",
                           "path",         "recordSet", "references",
                           "regex",        "repeated",  "replace",
                           "samplingRate", "separator", "source",
                           "subField",     "transform"})
    terms[term] = std::string("cr:") + term;
  return terms;
}

Json file_object(const std::string& file, const char* format, const std::string& sha256) {
  return {{"@type", "cr:FileObject"}, {"@id", file},     {"name", file}, {"contentUrl", file},
          {"encodingFormat", format}, {"sha256", sha256}};
}

Json field(const std::string& records, const std::string& name, const char* type,
           const Json& source = {}) {
  Json json{
      {"@type", "cr:Field"}, {"@id", records + "/" + name}, {"name", name}, {"dataType", type}};
  if (!source.is_null()) json["source"] = source;
  return json;
}

Json record_set(const std::string& name, const std::string& description, Json fields) {
  return {{"@type", "cr:RecordSet"},
          {"@id", name},
          {"name", name},
          {"description", description},
          {"field", std::move(fields)}};
}

Json table_of_classes(const std::vector<std::string>& names) {
  Json fields = {field("classes", "number", "sc:Integer"), field("classes", "name", "sc:Text")};
  Json table = record_set("classes", "The names of the classes", std::move(fields));
  table["key"] = {{"@id", "classes/number"}};
  for (std::size_t i = 0; i < names.size(); ++i)
    table["data"].push_back({{"classes/number", i}, {"classes/name", names[i]}});
  return table;
}

Json table_of_sources() {
  Json fields = Json::array();
  for (const auto& [name, type] : {std::pair("name", "sc:Text"),
                                   {"class", "sc:Integer"},
                                   {"group", "sc:Text"},
                                   {"split", "sc:Text"},
                                   {"file", "sc:Text"}}) {
    fields.push_back(
        field("sources", name, type,
              {{"fileObject", {{"@id", kSourcesFile}}}, {"extract", {{"column", name}}}}));
  }
  return record_set("sources", "The images, with their class, group, split and file", fields);
}

Json table_of_images() {
  const auto property = [](const char* name) {
    return Json{{"fileSet", {{"@id", kImages}}}, {"extract", {{"fileProperty", name}}}};
  };
  return record_set("pictures", "The pixels of the files",
                    {field("pictures", "file", "sc:Text", property("filename")),
                     field("pictures", "image", "sc:ImageObject", property("content"))});
}

// The images in tars; others are files of their own.
Json images_in(const Catalog& catalog) {
  Json tars = Json::array();
  for (const Shard& shard : catalog.shards())
    if (shard.file.ends_with(".tar")) tars.push_back({{"@id", shard.file}});
  std::set<std::string> patterns;
  for (std::size_t i = 0; i < catalog.sources().size(); ++i)
    patterns.insert("*" + lower_extension(catalog.sources()[i].file.name));
  return {{"@type", "cr:FileSet"},
          {"@id", kImages},
          {"name", kImages},
          {"containedIn", tars},
          {"encodingFormat", "image/*"},
          {"includes", patterns}};
}

}  // namespace

Json croissant(const DatasetFolder& dataset) {
  const Catalog& catalog = dataset.catalog();
  const About& about = catalog.recipe().about;
  const std::string usual = count_of(catalog.sources().size(), "image") + " in " +
                            std::to_string(catalog.classes().size()) +
                            " classes, cut into fragments by libfrag";
  Json json = {{"@context", context()},
               {"@type", "sc:Dataset"},
               {"conformsTo", "http://mlcommons.org/croissant/1.0"},
               {"name", dataset.name()},
               {"description", about.description.empty() ? usual : about.description}};
  if (!about.license.empty()) json["license"] = about.license;
  if (!about.citation.empty()) json["citeAs"] = about.citation;
  if (!about.doi.empty()) json["url"] = "https://doi.org/" + about.doi;

  json["distribution"] = Json::array();
  json["recordSet"] = Json::array({table_of_sources()});
  bool has_tars = false;
  for (const DatasetFile& file : dataset.files()) {
    const bool is_tar = file.name.ends_with(".tar");
    has_tars = has_tars || is_tar;
    if (is_tar || file.name == kSourcesFile) {
      json["distribution"].push_back(file_object(
          file.name, is_tar ? "application/x-tar" : "application/jsonlines", file.sha256));
    }
  }
  if (has_tars) {
    json["distribution"].push_back(images_in(catalog));
    json["recordSet"].push_back(table_of_images());
  }
  json["recordSet"].push_back(table_of_classes(catalog.classes()));
  return json;
}

}  // namespace frag
