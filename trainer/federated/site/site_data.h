// SPDX-License-Identifier: Apache-2.0
//
// A site's images as its job sees them: cut by the job's recipe, numbered by the job's classes, and
// in folds that keep the site's floor. Immutable.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/fetch/access.h"
#include "trainer/auto/prepare/preparing_types.h"
#include "trainer/federated/site_task.h"
#include "trainer/federated/statistics/floor_folds.h"

namespace frag::trainer {

// What the operator of a site decides.
struct SiteChoices {
  std::string name;
  // A folder of images or a dataset. Its keys are only those of labels and groups.
  DataRequest data;
  std::size_t floor = 5;                   // the least number of groups in a count or a sum
  std::vector<std::string> withheld = {};  // classes
};

// One of the site's own classes.
struct SiteClass {
  std::string name;
  std::uint32_t label = kWithheld;  // in the job; kWithheld if it takes no part
  std::size_t images = 0, groups = 0;
  std::size_t folds = 0;
  bool by_choice = false;  // it is withheld by name, not by the floor
};

// In rounds, the groups of this fold are held out.
inline constexpr std::uint32_t kHeldOutFold = 1;

class SiteData {
 public:
  // Cuts images into `work`. Throws sums::Refusal if a dataset has another recipe, if a class is
  // not the job's, or if all are withheld; other errors as prepare_data().
  SiteData(const SiteChoices& choices, const SiteTask& task, const std::filesystem::path& work);

  const SiteChoices& choices() const { return choices_; }
  const PreparedData& prepared() const { return prepared_; }
  const std::vector<SiteClass>& classes() const { return classes_; }
  // A flag for each of the job's classes.
  std::vector<bool> own_classes() const;

  // Per source. Both are kWithheld for an image that takes no part.
  const std::vector<GroupedImage>& images() const { return images_; }
  const std::vector<std::uint32_t>& folds() const { return folds_; }
  // That a class needs to take part.
  std::size_t least_groups() const;
  // Equal if the same images are in the same folds.
  std::string identity() const;

  // The images that take part, with the job's class numbers. Those of kHeldOutFold are the split
  // "test", and the others "train".
  std::shared_ptr<Access> open() const;

 private:
  std::vector<std::uint32_t> make_folds() const;
  void match_classes();
  void count_classes(const std::vector<std::uint32_t>& learned);

  const SiteChoices choices_;
  const SiteTask task_;
  const PreparedData prepared_;
  std::vector<SiteClass> classes_;
  std::vector<GroupedImage> images_;
  std::vector<std::uint32_t> folds_;
};

}  // namespace frag::trainer
