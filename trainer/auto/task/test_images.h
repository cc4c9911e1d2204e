// SPDX-License-Identifier: Apache-2.0
//
// A folder of labelled images as a test for a classifier: a temporary dataset, whose pixels are
// prepared as in training.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libfrag/base/temporary_folder.h"
#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/model/predict/measuring.h"

namespace frag::trainer {

// Else they are a dataset, tars or mirrors.
bool is_folder_of_images(const std::vector<std::string>& places);
// That, or an archive that TestImages would unpack.
bool are_images(const std::vector<std::string>& places);

class TestImages {
 public:
  // `keys` may name labels and groups; else the survey finds them. If folders are splits, only that
  // of `asked` is tested. A dataset is taken as it is. Errors as prepare_data().
  TestImages(const std::vector<std::string>& places, const ModelCard& card,
             std::vector<KeyText> keys, const EvaluationRequest& asked);

  const PreparedData& data() const { return data_; }

 private:
  const TemporaryFolder folder_{"fragtrain-eval"};
  PreparedData data_;
};

// A dataset, tars or mirrors as they are, and a folder of images as TestImages.
class TestPlaces {
 public:
  // Errc::usage if there are `keys` for a dataset.
  TestPlaces(std::vector<std::string> places, const ModelCard& card,
             const std::vector<KeyText>& keys, const EvaluationRequest& asked);

  // For open_access().
  const std::vector<std::string>& places() const { return places_; }
  // Of images that could not be read, and of leaks. `catalog` is that of places().
  void add_warnings(const ModelCard& card, const Catalog& catalog, Evaluation& evaluation) const;

 private:
  std::unique_ptr<TestImages> images_;
  std::vector<std::string> places_;
};

}  // namespace frag::trainer
