// SPDX-License-Identifier: Apache-2.0
//
// The colours in which a model's classes appear in all its maps, annotations and reports.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"

namespace frag::trainer {

struct ModelCard;

// Numbers for class_colour(), by the name of the class.
using ColourNumbers = std::map<std::string, std::uint32_t>;

// Reads palette numbers from a table with the columns `class` and `colour`, skipping empty colours.
// Errc::not_found; Errc::bad_input for a colour that is no number, or a class that has two.
ColourNumbers read_colour_numbers(const std::filesystem::path& table);

// A palette number for each of `classes`: the one in `stated`, or else the next after the largest.
// Empty if every class gets its own class number, which is the default.
ColourNumbers colour_numbers_for(const std::vector<std::string>& classes,
                                 const ColourNumbers& stated);

// The colour of each of the card's classes, indexed by class number.
std::vector<Colour> class_colours(const ModelCard& card);

}  // namespace frag::trainer
