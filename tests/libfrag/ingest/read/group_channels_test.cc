// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/group_channels.h"

#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/read/group_rule.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// Three fields (%) with two channels (@) each, grouped by `expression`.
SourceTable channel_sources(const std::string& pattern, const std::string& expression = "") {
  static const Source kModel = [] {
    const test::TempDir dir;
    return DatasetFolder(test::small_dataset(dir)).catalog().sources()[0];
  }();
  SourceTable sources;
  for (int i = 0; i < 6; ++i) {
    Source source = kModel;
    source.name = join(split_text(pattern, '%'), std::to_string(i / 2 + 1));
    source.name = join(split_text(source.name, '@'), i % 2 == 0 ? "2" : "3");
    source.group = GroupRule(expression).group_of(source.name);
    sources.push_back(source);
  }
  return sources;
}

}  // namespace

TEST_CASE("files that are channels of a field get a note whose --group unites each field") {
  const std::string pattern = GENERATE(
      as<std::string>{}, "a/r01c0%f01p01-ch@sk1fk1fl1.tiff", "a/p_A01_s%_w@.TIF", "a/C@-cell%.tif",
      "a/img_s%c@.tif", "a/p_A01f0%d@.TIF", "a/Cy@/%.png", "a/f%_Cy@.png", "a/%_ch0@.tif");
  CAPTURE(pattern);
  const auto parts = split_text(note_on_channel_files(channel_sources(pattern)), '\'');
  REQUIRE(parts.size() == 3);
  const SourceTable grouped = channel_sources(pattern, parts[1]);
  CHECK(note_on_channel_files(grouped).empty());
  std::set<std::string> groups;
  for (std::size_t i = 0; i < grouped.size(); ++i) groups.emplace(grouped.group(i));
  CHECK(groups.size() == 3);
}

TEST_CASE("running numbers and wells are no channels") {
  for (const char* pattern : {"a/%_patch@.png", "a/%pic@.png", "a/r0%c0@.tif", "a/p%_C0@.tif",
                              "a/cell_c0@%.png", "a/img_w@%.png", "a/10@nM_%.tif"})
    CHECK(note_on_channel_files(channel_sources(pattern)).empty());
}
