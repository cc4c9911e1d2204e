// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/archive/unpack.h"

#include <archive.h>
#include <archive_entry.h>

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"

using namespace frag;
using Catch::Contains;

namespace {

struct PackedMember {
  std::string name;
  const char* symbolic = nullptr;
  const char* hard = nullptr;
};

// Unpacks into DIR/out. Each file has its name as its content.
std::vector<std::string> pack_and_unpack(const test::TempDir& dir, const char* name,
                                         const std::vector<PackedMember>& members,
                                         const UnpackLimits& limits = {}) {
  archive* writer = archive_write_new();
  archive_write_set_format_filter_by_ext(writer, name);
  archive_write_open_filename(writer, (dir / name).c_str());
  for (const PackedMember& member : members) {
    archive_entry* entry = archive_entry_new();
    archive_entry_set_pathname(entry, member.name.c_str());
    archive_entry_set_filetype(entry, member.symbolic != nullptr ? AE_IFLNK : AE_IFREG);
    if (member.symbolic != nullptr) archive_entry_set_symlink(entry, member.symbolic);
    if (member.hard != nullptr) archive_entry_set_hardlink(entry, member.hard);
    const bool is_file = member.symbolic == nullptr && member.hard == nullptr;
    archive_entry_set_size(entry, is_file ? std::ssize(member.name) : 0);
    archive_write_header(writer, entry);
    if (is_file) archive_write_data(writer, member.name.data(), member.name.size());
    archive_entry_free(entry);
  }
  archive_write_free(writer);
  std::filesystem::remove_all(dir / "out");
  make_folders(dir / "out");
  return unpack_archive(dir / name, dir / "out", limits);
}

}  // namespace

TEST_CASE("an archive gives its files, and nothing outside its folder") {
  const test::TempDir dir;
  const std::string file = GENERATE("a.zip", "a.tar", "a.tar.gz");
  const char* name = file.c_str();
  CHECK(pack_and_unpack(dir, name, {{"up", ".."}, {"up/x"}}) == std::vector<std::string>{"up"});
  CHECK(read_file(dir / "out/up/x") == "up/x");
  CHECK_THROWS_WITH(pack_and_unpack(dir, name, {{"a/../../x"}}), Contains("leads outside"));
  CHECK_THROWS_WITH(pack_and_unpack(dir, name, {{dir / "x"}}), Contains("leads outside"));
  CHECK_FALSE(std::filesystem::exists(dir / "x"));
}

TEST_CASE("a hard link leads only to another member") {
  const test::TempDir dir;
  pack_and_unpack(dir, "a.tar", {{"x"}, {.name = "y", .hard = "x"}});
  CHECK(read_file(dir / "out/y") == "x");
  CHECK_THROWS_WITH(pack_and_unpack(dir, "a.tar", {{.name = "y", .hard = "../a.tar"}}),
                    Contains("leads outside"));
}

TEST_CASE("an archive beyond the limits, with a name twice, or cut short is refused") {
  const test::TempDir dir;
  CHECK_THROWS_WITH(pack_and_unpack(dir, "a.zip", {{"x"}, {"y"}}, {.members = 1}),
                    Contains("1 member"));
  CHECK_THROWS_WITH(pack_and_unpack(dir, "a.zip", {{"x"}, {"y"}}, {.bytes = 1, .ratio = 0}),
                    Contains("more than 1 B"));
  CHECK_THROWS_WITH(pack_and_unpack(dir, "a.zip", {{"a/b/c/x"}}, {.bytes = 8192, .ratio = 0}),
                    Contains("more than 8"));
  CHECK_THROWS_WITH(pack_and_unpack(dir, "a.zip", {{"x"}, {"x"}}), Contains("twice"));
  std::filesystem::resize_file(dir / "a.zip", 100);
  CHECK_THROWS_WITH(unpack_archive(dir / "a.zip", dir / "out"), Contains("cannot be unpacked"));
}
