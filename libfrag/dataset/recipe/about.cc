// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/about.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

constexpr std::array<std::pair<const char*, std::string About::*>, 5> kTexts{{
    {"name", &About::name},
    {"description", &About::description},
    {"license", &About::license},
    {"citation", &About::citation},
    {"doi", &About::doi},
}};

bool may_be_name(const std::string& text) {
  const auto fits = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '.' || letter == '_' || letter == '-';
  };
  return std::all_of(text.begin(), text.end(), fits) && !text.starts_with('.') &&
         !is_dataset_id(text);
}

}  // namespace

bool is_dataset_id(const std::string& text) {
  constexpr std::size_t kDigits = 64;
  return text.size() == kDigits && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

void set_key(About& about, const std::string& key, const Json& value) {
  std::vector<std::string> known;
  for (const auto& [name, member] : kTexts) {
    known.emplace_back(name);
    if (key != name) continue;
    if (!value.is_string())
      throw Error(Errc::usage, in_quotes(key) + " is " + value.dump() + ", not a string");
    about.*member = value.get<std::string>();
    if (member == &About::doi) {
      for (const std::string start : {"https://doi.org/", "doi:"})
        if (about.doi.starts_with(start)) about.doi.erase(0, start.size());
      if (!about.doi.empty() && !about.doi.starts_with("10."))
        throw Error(Errc::usage, "doi " + in_quotes(about.doi) + " does not begin with 10.");
    }
    if (member == &About::name && !may_be_name(about.name)) {
      throw Error(Errc::usage, "name " + in_quotes(about.name) +
                                   " may have only letters, digits, \".\", \"_\" and \"-\"");
    }
    return;
  }
  throw Error(Errc::usage,
              in_quotes(key) + " is not a key of about; the keys are " + join(known, ", "));
}

Json to_json(const About& about) {
  Json json = Json::object();
  for (const auto& [name, member] : kTexts)
    if (!(about.*member).empty()) json[name] = about.*member;
  return json;
}

About about_from_json(const Json& json, const std::string& what) {
  About about;
  if (!json.is_object()) throw Error(Errc::bad_input, what + " is not an object");
  try {
    for (const auto& [key, value] : json.items()) set_key(about, key, value);
  } catch (const Error& error) {
    throw Error(Errc::bad_input, what + ": " + error.what());
  }
  return about;
}

}  // namespace frag
