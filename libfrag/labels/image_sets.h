// SPDX-License-Identifier: Apache-2.0
//
// Sets of many small images in one file that carry their classes and their split: IDX (MNIST and
// similar sets) and CIFAR.
//
// Immutable after construction; thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/image/formats/read.h"

namespace frag {

// Where the labels and class names of the set in `path` may be; the files need not exist.
std::vector<std::filesystem::path> label_files_of_set(const std::filesystem::path& path);

class ImageSetLabels {
 public:
  // Reads the labels of the set in `path`, which is opened as `file`. The labels of an IDX file are
  // next to it (train-labels-idx1-ubyte next to train-images-idx3-ubyte); the class names of CIFAR
  // are in batches.meta.txt or fine_label_names.txt. Errc::bad_input if `file` is not such a set,
  // or if its labels are missing or differ in number.
  ImageSetLabels(const std::filesystem::path& path, const ImageFile& file);

  // The class name of a page: from `rule.classes`, else from the set's own list, else the number.
  // Errc::bad_input if there is a list without a name for the number.
  std::string class_name(std::uint32_t page, const LabelRule& rule) const;
  // "train" or "test" if the file's name implies it (train-..., data_batch_..., t10k-..., test...).
  const std::optional<std::string>& split() const { return split_; }

 private:
  std::vector<std::uint8_t> labels_;  // per page
  std::vector<std::string> names_;
  std::optional<std::string> split_;
};

}  // namespace frag
