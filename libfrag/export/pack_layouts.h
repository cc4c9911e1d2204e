// SPDX-License-Identifier: Apache-2.0
//
// The three layouts of an export, each behind one call. Private to libfrag/export: pack.cc
// prepares the folder and the manifest and calls the requested one. Single-threaded.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "libfrag/base/progress.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/export/pack.h"

namespace frag {

struct PackJob {
  const PackOptions& options;
  const DatasetFolder& dataset;
  MaskRenderer& masks;
  PackManifest& manifest;
  const std::map<std::string, PackOrder>& orders;  // by split
  Progress& progress;                              // in fragments
  std::function<void()> save;                      // writes the manifest

  PackPart part() const { return {manifest.part, manifest.recipe.parts}; }
  // Empty if the export has no masks. Any thread.
  Image mask_of(FragmentId id) const { return options.masks ? masks.render(id) : Image(); }
};

void pack_shards(PackJob& job);
void pack_image_folder(PackJob& job);
void pack_coordinates(PackJob& job);

// The folder of one split of an imagefolder, relative to the export: "train", or "part-3of8/train".
std::string image_folder_name(const std::string& split, const PackPart& part);
// The same while it is written.
std::string unfinished_folder_name(const std::string& split, const PackPart& part);

// Class folder and file name, relative to the folder of the split: "cells/000000000017.png".
std::string image_file_name(const std::string& class_folder, const std::string& key,
                            SampleFormat format);

// The further columns of metadata.csv in an export with masks. Hugging Face's loader reads a column
// whose title ends like this one as images.
inline constexpr const char* kMaskFileColumn = "mask_file_name";
inline constexpr const char* kMaskDigestColumn = "mask_xxh3";

// SHA-256 and size of a file. Errors as FileReader.
StatedFile state_file(const std::filesystem::path& folder, const std::string& name);

}  // namespace frag
