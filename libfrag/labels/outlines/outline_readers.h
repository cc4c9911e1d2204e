// SPDX-License-Identifier: Apache-2.0
//
// The readers of the formats of outlines. Each adds what it finds to `list`, or refuses the file
// through it. Private to libfrag/labels. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "libfrag/labels/outlines/outline_list.h"
#include "libfrag/labels/outlines/packed_outlines.h"

namespace frag {

// GeoJSON and LabelMe, in UTF-8, nested at most kMostJsonDepth levels.
void read_json_outlines(std::string_view text, OutlineList& list);

// Refuses more than 256 MiB.
void require_xml_within_limit(std::uint64_t bytes, const OutlineList& list);
// ASAP, Aperio ImageScope and LabelMe, in UTF-8, within that limit and that of xml_size.h.
void read_xml_outlines(std::string_view text, OutlineList& list);

bool is_imagej_roi(std::string_view bytes);
// Each file is one outline.
void read_imagej_outlines(const std::vector<PackedFile>& files, OutlineList& list);

}  // namespace frag
