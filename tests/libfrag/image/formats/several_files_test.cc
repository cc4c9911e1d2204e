// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/several_files.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;

TEST_CASE("every format of several files names its own files, and no others") {
  using Names = std::vector<std::string>;
  const auto [image, parts, has_folder] = GENERATE(
      table<std::string, Names, bool>({{"s/a.mrxs", {"s/a/Data0000.dat", "s/a/Slidedat.ini"}, true},
                                       {"s/a.vsi", {"s/_a_/stack1/frame_t.ets"}, true},
                                       {"s/a.oif", {"s/a.oif.files/s_C001.tif"}, true},
                                       {"s/a.vms", {"s/a_0.jpg", "s/a_map.jpg"}, false},
                                       {"s/a.png", {}, false}}));
  const test::TempDir dir;
  Names names = parts;
  names.insert(names.end(), {image, "s/b.jpg", "s/b/Data0000.dat", "t/a/Data0000.dat", "up.jpg"});
  std::ranges::sort(names);
  for (const std::string& name : names) {
    std::filesystem::create_directories((dir / name).parent_path());
    test::write_text(dir / name,
                     "[Virtual Microscope Specimen]\r\nNoLayers=1\r\nImageFile=a_0.jpg\r\n"
                     "MapFile=a_map.jpg\r\nMacroImage=../up.jpg\r\n");
  }
  Names found;
  for (const auto& file : other_files_of(dir / image))
    found.push_back(file.lexically_relative(dir / "."));
  CHECK(found == parts);
  CHECK(has_several_files(dir / image) == !parts.empty());
  for (const std::string& name : names)
    CHECK(is_in_folder_of_image(name, names) ==
          (has_folder && std::ranges::count(parts, name) > 0));
}

TEST_CASE("the files that Bio-Formats reads with a vendor file are parts of its image") {
  const test::TempDir dir;
  const auto czi = [](char image, char number) {
    std::string header = std::string("ZISRAWFILE").append(74, '\0');
    header[48] = image;
    header[80] = number;
    return header;
  };
  test::write_text(dir / "a.czi", czi(1, 0));
  test::write_text(dir / "a (1).czi", czi(1, 1));
  test::write_text(dir / "a (2).czi", czi(2, 0));
  for (const char* name : {"a.lif", "a.lifext", "ab.lifext", "a.oir", "a_00001", "a_1_00001"})
    test::write_text(dir / name, "");
  for (const auto& [image, part] :
       {std::pair{"a.czi", "a (1).czi"}, {"a.lif", "a.lifext"}, {"a.oir", "a_00001"}})
    CHECK(other_files_of(dir / image) == std::vector{dir / part});
  CHECK(other_files_of(dir / "a (2).czi").empty());
}
