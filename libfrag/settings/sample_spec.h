// SPDX-License-Identifier: Apache-2.0
//
// The public SampleSpec as JSON and as the parameters of a URL, in both directions. Pure functions;
// any thread.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "frag/sample.h"
#include "libfrag/base/json.h"

namespace frag {

// {"split": "train", "count": 600, "seed": 1, "round": 0, "part": 0, "parts": 1, "balance":
// "class", "repeats": false}, and `policy`, `keep`, `holdout`, `holdout_round`, `side`, `fold`
// (instead of `split`) and `weights` (instead of `balance`) if they differ from their defaults.
// Weights are objects: {"NAME": 3}.
Json to_json(const SampleSpec& spec);

// Inverse of to_json(). Missing keys take their defaults; "parts" defaults to the number of
// "weights". Unknown keys, values out of range and keys that exclude each other are Errc::bad_input
// that names them.
SampleSpec sample_spec_from_json(const Json& json);

// Conversion to and from URL parameters with the names and values of the JSON. Shares are written
// as "0.75", class weights as "NAME:3,NAME:1", with comma, colon and percent sign in a name written
// as %2C, %3A and %25 (before URL encoding). Of part_weights only the part's own are sent, as
// "balance". Unknown names are Errc::bad_input unless listed in `also_known`.
std::vector<std::pair<std::string, std::string>> to_query(const SampleSpec& spec);
SampleSpec sample_spec_from_query(const std::map<std::string, std::string>& params,
                                  const std::vector<std::string>& also_known);

}  // namespace frag
