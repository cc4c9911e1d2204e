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

// Reads GeoJSON, LabelMe, COCO or VIA from UTF-8 JSON nested at most kMostJsonDepth levels.
void read_json_outlines(std::string_view text, OutlineList& list);

// Rejects an XML file of more than 256 MiB through `list`.
void require_xml_within_limit(std::uint64_t bytes, const OutlineList& list);
// Reads XML of ASAP, Aperio ImageScope or LabelMe: UTF-8, at most 256 MiB, and within xml_size.h.
void read_xml_outlines(std::string_view text, OutlineList& list);

bool is_imagej_roi(std::string_view bytes);
// Reads ImageJ's .roi files, each of which is one outline.
void read_imagej_outlines(const std::vector<PackedFile>& files, OutlineList& list);

}  // namespace frag
