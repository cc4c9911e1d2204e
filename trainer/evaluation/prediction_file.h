// SPDX-License-Identifier: Apache-2.0
//
// The predictions of an evaluation, as a table for other tools.
#pragma once

#include <filesystem>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/dataset/catalog.h"
#include "trainer/evaluation/evaluation.h"

namespace frag::trainer {

// A CSV file (RFC 4180, UTF-8) that is whole or absent:
//   id,source,group,truth,predicted,p_CLASS,...
// One row per fragment in draw order. Source, group and classes are names; probabilities have the
// fewest digits that give back the same 32-bit float. Opening the file before the evaluation
// reports an unwritable path at once.
class PredictionFile {
 public:
  explicit PredictionFile(const std::filesystem::path& path) : file_(path) {}

  // Call once. `catalog` is that of the evaluation's dataset.
  void write(const Evaluation& evaluation, const Catalog& catalog,
             const std::vector<std::string>& classes);

 private:
  AtomicFile file_;
};

}  // namespace frag::trainer
