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

// Whether `places` is one folder of images, and not a dataset, tars or mirrors.
bool is_folder_of_images(const std::vector<std::string>& places);
// Whether `places` is one folder of images, or one archive that TestImages would unpack.
bool are_images(const std::vector<std::string>& places);

class TestImages {
 public:
  // Cuts images as `card` says, or opens a dataset. `keys` may name labels and groups; else the
  // survey finds them. If there are splits, `asked.split` is tested. Errors as prepare_data().
  TestImages(const std::vector<std::string>& places, const ModelCard& card,
             std::vector<KeyText> keys, const EvaluationRequest& asked);

  const PreparedData& data() const { return data_; }

 private:
  const TemporaryFolder folder_{"fragtrain-eval"};
  PreparedData data_;
};

// The data of an evaluation: a dataset, tars or mirrors as they are, or a folder cut by TestImages.
class TestPlaces {
 public:
  // Errc::usage for `keys` with a dataset; Errc::bad_input if a folder has a class new to `card`.
  TestPlaces(std::vector<std::string> places, const ModelCard& card,
             const std::vector<KeyText>& keys, const EvaluationRequest& asked);

  // The places to pass to open_access(); for a folder of images, its temporary dataset.
  const std::vector<std::string>& places() const { return places_; }
  // Adds warnings of unreadable images and of leaks to `evaluation`. `catalog` is that of places().
  void add_warnings(const ModelCard& card, const Catalog& catalog, Evaluation& evaluation) const;

 private:
  std::unique_ptr<TestImages> images_;
  std::vector<std::string> places_;
};

}  // namespace frag::trainer
