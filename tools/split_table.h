// SPDX-License-Identifier: Apache-2.0
//
// The numbers of sources, fragments and specimens by split and class, as `frag cut`, `frag info`
// and `frag split` print them.
#pragma once

#include <string>
#include <vector>

#include "libfrag/api/split_counts.h"
#include "libfrag/base/json.h"

namespace frag {

// Prints a table to standard output.
void print_splits(const Catalog& catalog, bool with_specimens = false);

// {"train": {"cells": {"sources": 3, "fragments": 900, "specimens": 2}, ...}, ...}
Json splits_json(const Catalog& catalog);

// Appends spaces up to `columns` characters, and at least one. `text` is UTF-8.
std::string padded(const std::string& text, std::size_t columns);

}  // namespace frag
