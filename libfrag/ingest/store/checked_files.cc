// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/store/checked_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/read/label_notes.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// Copying and renaming may keep a file's size and time of modification, but not these.
std::string inode_state(const fs::path& path) {
  struct stat status {};
  if (path.empty() || ::stat(path.c_str(), &status) != 0) return " -";
  return " " + std::to_string(status.st_ino) + " " + std::to_string(status.st_ctim.tv_sec) + "." +
         std::to_string(status.st_ctim.tv_nsec);
}

std::string checked_digest(const std::string& state, const CheckedFiles::Sources& sources) {
  std::set<std::string> facts;
  for (const ExaminedSource* source : sources) {
    const Source& row = source->row;
    facts.insert(join({row.name, row.pixels, row.file.sha256, source->class_name,
                       std::to_string(row.micrometres_per_pixel)},
                      "\n"));
    if (row.mask) facts.insert(row.name + "\n" + row.mask->file.sha256);
    for (const ClassBits& kept : source->kept) {
      const auto count = std::count(kept.bits.begin(), kept.bits.end(), true);
      facts.insert(join({row.name, kept.class_name, std::to_string(count)}, "\n"));
    }
  }
  return xxh3_128_hex(state + "\n" + join({facts.begin(), facts.end()}, "\n"));
}

}  // namespace

fs::path checked_file_of(const fs::path& dataset) {
  return (dataset.has_filename() ? dataset : dataset.parent_path()).string() + ".checked";
}

bool is_unremarkable(const Examination& examined) {
  return examined.problems.empty() && examined.remarks.empty() && notes_on_labels(examined).empty();
}

CheckedFiles::CheckedFiles(const fs::path& dataset) : path_(checked_file_of(dataset)) {
  if (!fs::exists(path_)) return;
  for (std::string& line : split_text(read_file(path_), '\n')) before_.insert(std::move(line));
}

bool CheckedFiles::is_unchanged(std::span<const LabelledFile> entries, const LabelRule& rule,
                                const Sources& sources) {
  look_at(entries, rule);
  const auto state = states_.find(entries.front().name);
  return state != states_.end() && before_.contains(checked_digest(state->second, sources));
}

void CheckedFiles::look_at(std::span<const LabelledFile> entries, const LabelRule& rule) {
  const LabelledFile& first = entries.front();
  FileState file;
  try {
    file = state_of(entries, rule);
  } catch (const Error&) {
    return;  // reading it will say why
  }
  std::string state = std::to_string(file.bytes) + " " + std::to_string(file.changed) + " " +
                      file.labels + inode_state(first.path);
  for (const LabelledFile& entry : entries) state += inode_state(entry.labels);
  for (const fs::path& channel : first.channel_files) state += inode_state(channel);
  for (const fs::path& more : further_label_files(first)) state += inode_state(more);
  states_[first.name] = xxh3_128_hex(state);
}

void CheckedFiles::confirm(const std::string& file, const Sources& sources) {
  if (const auto state = states_.find(file); state != states_.end())
    confirmed_ += checked_digest(state->second, sources) + "\n";
}

void CheckedFiles::save() const {
  write_file_atomic(path_, confirmed_);
}

}  // namespace frag
