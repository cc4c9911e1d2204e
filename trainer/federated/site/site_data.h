// SPDX-License-Identifier: Apache-2.0
//
// A site's images as its job sees them: cut by the job's recipe, numbered by the job's classes, and
// in folds that each have the site's least number of groups (its floor). Immutable.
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
  // The site's folder of images or its dataset. The only recipe keys are for labels and groups.
  DataRequest data;
  std::size_t floor = 5;                   // the least number of groups in a count or a sum
  std::vector<std::string> withheld = {};  // the names of classes that must take no part
};

// One of the site's own classes.
struct SiteClass {
  std::string name;
  std::uint32_t label = kWithheld;  // its class number in the job; kWithheld if it takes no part
  std::size_t images = 0, groups = 0;
  std::size_t folds = 0;
  bool by_choice = false;  // the operator withholds it by name; the floor is not the cause
};

// The fold whose groups a site holds out for testing in a job of rounds.
inline constexpr std::uint32_t kHeldOutFold = 1;

class SiteData {
 public:
  // Opens the site's dataset, or cuts its images into `work`. Throws sums::Refusal for another
  // recipe, a class that the job lacks, or if all are withheld; other errors as prepare_data().
  SiteData(const SiteChoices& choices, const SiteTask& task, const std::filesystem::path& work);

  const SiteChoices& choices() const { return choices_; }
  const PreparedData& prepared() const { return prepared_; }
  const std::vector<SiteClass>& classes() const { return classes_; }
  // For each of the job's classes, whether this site contributes images of it.
  std::vector<bool> own_classes() const;

  // Each source's label and group, and its fold. Label and fold are kWithheld if it takes no part.
  const std::vector<GroupedImage>& images() const { return images_; }
  const std::vector<std::uint32_t>& folds() const { return folds_; }
  // The least number of groups that a class needs to take part.
  std::size_t least_groups() const;
  // A digest of the dataset and its folds, which shows whether either has changed during a job.
  std::string identity() const;

  // Opens the images that take part, with the job's class numbers. The split "test" has the images
  // of kHeldOutFold, and "train" has all others.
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
