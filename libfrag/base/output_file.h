// SPDX-License-Identifier: Apache-2.0
//
// The rule for every output that a user has named: it replaces only an empty file, or one with the
// same bytes, which is the unchanged output of the same work. Anything else is first moved into a
// new folder frag-earlier-NUMBER beside it. Pipes and devices are simply written.
//
// The functions are thread-safe, and throw Errc::io.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/file.h"

namespace frag {

inline constexpr std::string_view kEarlierOutputs = "frag-earlier-";

// The process-wide flag of --force: overwrite earlier outputs. Set it before any thread writes one.
bool& replaces_earlier_outputs();

// An AtomicFile that moves a different earlier file aside. Create it early, to find a wrong path.
class OutputFile {
 public:
  explicit OutputFile(const std::filesystem::path& path) : path_(path), file_(path) {}

  void write(std::string_view bytes) { file_.write(bytes); }
  // Gives the file its final name. Returns where an earlier file was moved; empty if none was.
  std::filesystem::path commit();

 private:
  const std::filesystem::path path_;
  AtomicFile file_;
};

// Writes `bytes` to `path` atomically, and moves an earlier file with other contents aside.
void write_output(const std::filesystem::path& path, std::string_view bytes);

// Moves a different earlier file at `path` into frag-earlier-NUMBER/, unless --force is set. Call
// it just before renaming the complete file `fresh` to `path`. Returns the earlier file's new path;
// empty if nothing was moved.
std::filesystem::path make_way(const std::filesystem::path& path,
                               const std::filesystem::path& fresh);

// ---- The steps of the rule, for folders of results ----

// Whether `path` is a non-empty file whose contents differ from `bytes`, or from the file `fresh`.
bool would_lose(const std::filesystem::path& path, std::string_view bytes);
bool would_lose_to(const std::filesystem::path& path, const std::filesystem::path& fresh);

// Returns a free path frag-earlier-NUMBER/NAME next to `path`, and creates its folder, but moves
// nothing. The outputs that a process moves out of one folder get the same NUMBER if possible.
std::filesystem::path place_aside(const std::filesystem::path& path);

// Logs a note that the earlier output `what` differs from the new one, and is kept at `place`.
void tell_kept_aside(const std::string& what, const std::filesystem::path& place);

// Returns the earlier versions of `path` in the frag-earlier-NUMBER folders next to it, by NUMBER.
std::vector<std::filesystem::path> earlier_outputs_of(const std::filesystem::path& path);

// A folder of results has this file while its other files may be incomplete, or from two runs. The
// file has a line for each unfinished `work`, and mark_finished() deletes it with the last one.
inline constexpr const char* kUnfinishedMark = "UNFINISHED.txt";
void mark_unfinished(const std::filesystem::path& folder, const std::string& work = "all");
void mark_finished(const std::filesystem::path& folder, const std::string& work = "all");

}  // namespace frag
