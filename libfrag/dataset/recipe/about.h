// SPDX-License-Identifier: Apache-2.0
//
// What a dataset says about itself for people, and for catalogues of datasets: the table [about] of
// a recipe. Values and pure functions.
#pragma once

#include <string>

#include "libfrag/base/json.h"

namespace frag {

// Texts may be empty.
struct About {
  // What mirrors call the dataset: letters, digits and "._-", and not the form of an id.
  std::string name;
  std::string description;
  std::string license;   // an SPDX identifier such as CC-BY-4.0, or a URL
  std::string citation;  // how to cite the dataset
  std::string doi;       // "10.5281/zenodo.1234"

  bool operator==(const About&) const = default;
  bool empty() const { return *this == About{}; }
};

// Whether a text is the id of a dataset, a SHA-256, instead of a name.
bool is_dataset_id(const std::string& text);

// Sets one key; Errc::usage if it is unknown or its value is invalid.
void set_key(About& about, const std::string& key, const Json& value);

Json to_json(const About& about);  // without empty texts
// Errc::bad_input, with `what`, for unknown keys and invalid values.
About about_from_json(const Json& json, const std::string& what);

}  // namespace frag
