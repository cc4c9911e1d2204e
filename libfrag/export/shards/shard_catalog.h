// SPDX-License-Identifier: Apache-2.0
//
// Builds a catalogue from tars: each image becomes a source with one fragment, so that code that
// draws, splits or measures by sources and groups works on tars too.
//
// The properties of a sample come from the first of these that exists:
//   class  KEY.cls, else "class" in KEY.json; names as in shard_classes.h
//   split  "split" in KEY.json, else pack.json, else the tar's name, else "train"
//   group  the index, else "group" in KEY.json, else "source" there if it is a number, else the
//          sample itself
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/export/shards/local_shards.h"

namespace frag {

struct ShardCatalog {
  // Its id is a digest of names, classes, splits, groups and images in order. Its parent is the
  // dataset that `frag pack` exported, if the tars name it. A source is named
  // "train-000000.tar/KEY"; shards()[i] is the i-th tar and has its path; a source's pixel digest
  // is the XXH3-128 of the image's bytes in the tar.
  Catalog catalog;
  std::vector<std::string> notes;  // for the user, one line each
};

// Uses the tars' indexes if they exist, else reads the tars from end to end. A sample without a
// class or a readable image is left out, counted and named in the notes. Errc::bad_input if a tar
// is damaged or truncated, if samples contradict each other or pack.json, or if no sample remains;
// Errc::refused if a group has samples in two splits, because train and test must never share a
// source.
ShardCatalog read_shard_catalog(const std::vector<LocalShard>& shards);

}  // namespace frag
