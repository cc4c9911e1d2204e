// SPDX-License-Identifier: Apache-2.0
//
// The images of striped_set() as a dataset, for tests that read fragments as a worker does.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/file.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/image/encode.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/data/task_sample.h"

namespace frag::test {

class StripedDataset {
 public:
  explicit StripedDataset(std::uint32_t images, std::uint64_t seed = 1) {
    CutOptions options;
    options.images = folder_.path() / "images";
    options.dataset = folder_.path() / "dataset";
    options.recipe = parse_recipe("fit = 'whole'\nsplit = 'train'", "recipe");
    for (std::uint32_t i = 0; i < images; ++i) {
      const std::filesystem::path place = options.images / std::to_string(i % 3);
      make_folders(place);
      write_file_atomic(place / (std::to_string(i) + ".png"),
                        encode_png(striped_image(i % 3, seed * 1000 + i)));
    }
    cut(options);
  }

  // All of its images.
  trainer::TaskSample sample() const {
    return trainer::draw_task_sample(open_access({folder_.path() / "dataset"}), {});
  }

 private:
  TemporaryFolder folder_{"frag-test"};
};

}  // namespace frag::test
