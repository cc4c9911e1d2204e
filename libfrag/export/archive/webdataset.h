// SPDX-License-Identifier: Apache-2.0
//
// Reads tars in WebDataset format: consecutive members whose names agree up to the first dot of the
// basename form one sample. To be usable for training, a sample needs an image and a class in
// KEY.cls or KEY.json.
//
// Apart from what their readers read, the functions are pure; thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/base/file.h"
#include "libfrag/export/archive/shard_index.h"
#include "libfrag/export/archive/tar.h"

namespace frag {

// "train/cat/001.seg.png" is the file "seg.png" of the sample "train/cat/001".
struct SampleName {
  std::string key;
  std::string extension;  // in lower case, without the first dot
};
// nullopt for members that belong to no sample: folders, names that begin with "__x__", and names
// without a dot or with nothing before it.
std::optional<SampleName> split_sample_name(std::string_view name);

// Whether a file with that extension is an image: jpg, png, tif, ..., and raw.
bool is_picture(std::string_view extension);

// The members of one sample that training needs.
struct ShardSample {
  std::string key;
  std::optional<ShardMember> picture;  // the first one
  std::string pixels;                  // bytes of the image, if they were read
  std::optional<std::string> cls;      // KEY.cls
  std::optional<std::string> json;     // KEY.json
  std::optional<std::uint64_t> group;  // from the index
  std::string origin;                  // from the index; may be empty
  std::string problem;                 // why it cannot be used; empty if no problem is known
};
using TakeSample = std::function<void(ShardSample sample)>;

// Reads a whole tar. Returns the offset after its last member; a complete archive has 1,024 more
// bytes. Errc::bad_input for a member that occurs twice in a sample, and for a damaged or
// incomplete tar, with the number of bytes that are intact.
std::uint64_t read_samples(ByteSource tar, const TakeSample& take);

// Reads the samples of a tar by the lines of its index, `index_name`; only KEY.json is read from
// the tar. Errc::bad_input for an invalid line, and for a tar that ends before a member, with the
// number of samples that are intact.
void read_indexed_samples(const FileReader& tar, std::string_view index,
                          const std::string& index_name, const TakeSample& take);

// The facts read from KEY.json; other keys are ignored.
struct SampleFacts {
  std::optional<std::uint32_t> class_number;  // "class": 3
  std::string class_name;                     // "class": "cells"
  std::string split;
  std::string group;                   // "group", else "source" if that is a number: "source-17"
  std::optional<std::int64_t> source;  // "source", if it is a number
  // Of the image; all 0 if one of the four is missing or invalid.
  std::int64_t width = 0, height = 0, channels = 0;
  int bits = 0;
};
// Errc::bad_input begins with `what`: the text is not JSON, or "class" or "group" is neither text
// nor a number. JSON that is not an object gives no facts.
SampleFacts read_facts(std::string_view json, const std::string& what);

// The largest class number allowed in KEY.cls and KEY.json.
inline constexpr std::uint32_t kMostClassNumber = 65'535;
// Reads KEY.cls: a decimal number. Errc::bad_input begins with `what`.
std::uint32_t parse_class(std::string_view text, const std::string& what);

}  // namespace frag
