// SPDX-License-Identifier: Apache-2.0
//
// The job file of `fragtrain lead`; docs/operators/federated.md lists its keys. It needs no images.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "trainer/federated/site_task.h"
#include "trainer/grid/submit/job_file.h"

namespace frag::trainer {

// Which views of an image give the features in one exchange: the whole image, its tiles, or both.
enum class StudyViews { automatic, both, whole, tiles };

struct Study {
  std::string name;
  sums::Terms terms;
  SiteTask task;  // complete_task() adds what depends on the first weights
  std::optional<std::int64_t> input = {};
  // `from`, `pooling`, `depths`, `views` and `tiles` apply only to a job of one exchange.
  std::string from = {}, pooling = {};  // the encoder and its pooling; empty: the defaults
  std::string depths = {};              // its layers, for named_depths(); empty: as many as fit
  StudyViews views = StudyViews::automatic;
  std::int64_t tiles = 6;  // per image
  // The weights that a job of rounds starts from; absent: random ones.
  std::optional<Pretrained> pretrained = {};
};

// Parses the job file `name`. Errc::bad_input, with its line, also for settings that cannot work
// with sums. `secure_by_default` applies if the file lacks the key `secure`.
Study parse_study(std::string_view toml, const std::string& name, bool secure_by_default = true);

}  // namespace frag::trainer
