// SPDX-License-Identifier: Apache-2.0
//
// Reads the names that image files give to their channels, such as DAPI and GFP. Thread-safe.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "libfrag/image/formats/read.h"
#include "trainer/data/fragment_set.h"

namespace frag::trainer {

// The names of a page's `picked` channels. Empty if one is unnamed, generic ("Ch 1") or not unique.
std::vector<std::string> dyes_of(const ImageFile& file, std::uint32_t page,
                                 const PickedChannels& picked);

// The indices of a page's channels named `dyes`. Empty if a name is missing or occurs twice.
PickedChannels channels_named(const ImageFile& file, std::uint32_t page,
                              const std::vector<std::string>& dyes);

// The distinct lists of channel names in up to 64 of `sources`. Empty if the recipe picks no
// channels, or the original files cannot be read.
std::vector<std::vector<std::string>> dyes_in(const SourceStore& store,
                                              std::span<const std::uint32_t> sources);
// The distinct lists of channel names in up to 64 source images of `sample`; empty if unknown.
std::vector<std::vector<std::string>> dyes_in(const Access& access, const FragmentSet& sample);

}  // namespace frag::trainer
