// SPDX-License-Identifier: Apache-2.0
//
// The journal of a cut, stored with its data, from which an interrupted cut resumes.
//
// A file of lines in the folder in which the dataset is built. The first line identifies the cut:
// recipe, options, the dataset that it adds to. Each image file gets a line once its bytes are in
// the store, each complete shard another. Belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/dataset/tables.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/store/store_writer.h"

namespace frag {

struct JournalEntry {
  Examination examined;  // without bodies
  StorePosition store;   // after this file was added
};

// The journal of an earlier cut.
struct JournalState {
  std::vector<JournalEntry> entries;
  std::vector<Shard> shards;  // sealed by this cut
};

// Reads the lines that are complete, if they belong to the cut identified by `title`; nullopt if
// there is no journal, or one of another cut.
std::optional<JournalState> read_journal(const std::filesystem::path& path, const Json& title);

class JournalWriter {
 public:
  // Starts a journal with what is kept of an earlier one, atomically.
  JournalWriter(const std::filesystem::path& path, const Json& title, const JournalState& kept);

  void add(const JournalEntry& entry);
  void add(const Shard& sealed);

 private:
  FileWriter file_;
};

}  // namespace frag
