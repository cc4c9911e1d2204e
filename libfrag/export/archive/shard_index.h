// SPDX-License-Identifier: Apache-2.0
//
// The index next to a shard: byte ranges of the members in the tar, and their digests.
//
// It has one line of JSON per fragment, in the order of the tar, so that a loader can fetch one
// fragment with a range request and a check can name the damaged member:
//   {"key":"000000000017","class":0,
//    "members":{"png":[512,31245,"<xxh3-128>"],"cls":[...],"json":[...]},"group":3,
//    "origin":"<32 digits>"}
// A member's numbers are the offset of its first byte in the tar and its length in bytes. The group
// is the number of its first source in the dataset; the origin holds the keys of its source
// (libfrag/dataset/origin.h). Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

struct ShardMember {
  std::string extension;     // "png"; the member's name in the tar is KEY.EXTENSION
  std::uint64_t offset = 0;  // of the first byte of the data; the header is the 512 bytes before
  std::uint64_t bytes = 0;
  std::string digest;  // XXH3-128 of the data

  bool operator==(const ShardMember&) const = default;
};

struct ShardEntry {
  std::string key;
  std::uint32_t class_number = 0;
  std::vector<ShardMember> members;         // in the order of the tar
  std::optional<std::uint64_t> group = {};  // sources of one group are never in different splits
  std::string origin = {};                  // empty if the index does not state it

  bool operator==(const ShardEntry&) const = default;
};

// The entry as one line, including the newline.
std::string to_line(const ShardEntry& entry);

// Reads a line without its newline; Errc::bad_input begins with `what`.
ShardEntry parse_shard_line(std::string_view line, const std::string& what);

// Reads a whole index; Errc::bad_input names `name` and the line.
std::vector<ShardEntry> parse_shard_index(std::string_view text, const std::string& name);

// "train-000000.tar" and "train-000000.index.jsonl" for the stem "train-000000".
std::string shard_tar_name(const std::string& stem);
std::string shard_index_name(const std::string& stem);

}  // namespace frag
