// SPDX-License-Identifier: Apache-2.0
//
// A part is [FIRST, COUNT] of sources. The head of its result has the remarks of each source that
// could be read, under its number; "NUMBER.probabilities" and others hold the members of Viewed.
#include "trainer/grid/viewed_parts.h"

#include <atomic>
#include <cmath>
#include <numeric>
#include <thread>

#include "libfrag/base/fields.h"
#include "libfrag/base/text.h"
#include "trainer/data/views.h"
#include "trainer/model/predict/dataset_pictures.h"

namespace frag::trainer {

ViewingOptions viewing_options(const Json& common) {
  const Fields fields(common, "the options of the job");
  const std::int64_t precision = fields.integer("precision", -1, static_cast<int>(Precision::int8));
  return {fields.text("angles"), fields.number("pixel_size", 0, 1e6), fields.truth("as_cut"),
          static_cast<int>(fields.integer("symmetries", 1, 8)),
          precision < 0 ? std::nullopt : std::optional(static_cast<Precision>(precision))};
}

ComputedPart compute_viewings(Classifier& classifier, const PartInput& input) {
  const ViewingOptions options = viewing_options(input.common);
  const auto range =
      json_get<std::array<std::uint32_t, 2>>({{"sources", input.part}}, "sources", "the part");
  if (std::uint64_t{range[0]} + range[1] > input.access->catalog().sources().size() ||
      range[1] == 0)
    throw Error(Errc::bad_input, "the part does not fit the dataset");
  PictureRules rules = rules_of(classifier.card());
  rules.angles = options.angles;
  rules.pixel_size = options.pixel_size;
  rules.as_cut = options.as_cut;
  rules.sources.resize(range[1]);
  std::iota(rules.sources.begin(), rules.sources.end(), range[0]);
  const auto pictures = open_dataset_pictures({input.access, &input.access->store()}, "", rules);

  ComputedPart part;
  Predictor predictor(classifier, options.symmetries);
  std::atomic<std::int64_t> views = 0;
  const auto count = [&, caller = std::this_thread::get_id()](std::uint64_t some) {
    views += static_cast<std::int64_t>(some);
    if (std::this_thread::get_id() == caller) input.check();
  };
  for (std::size_t next = 0; next < pictures->size();) {
    std::vector<Picture> some;
    std::int64_t pixels = 0;
    do {
      // The owner meets the same damage, and names the image.
      pictures->read(
          next,
          [&](const Picture& one) {
            pixels += some.emplace_back(one).tiling.width() * one.tiling.height();
          },
          [](const auto&...) {});
    } while (++next < pictures->size() && !fills_threads(some.size(), pixels));
    auto results = predictor.view(some, [&](const Picture&) { return count; });
    for (std::size_t i = 0; i < some.size(); ++i) {
      const Viewed viewed = results[i].get();
      const std::uint32_t source = some[i].source.value();
      put_viewed(viewed, std::to_string(source) + ".", part);
      Json& remarks = part.head[std::to_string(source)] = Json::array();
      for (const auto& [notice, warns] : viewed.remarks)
        remarks.push_back({{"text", notice.text()}, {"warns", warns}});
    }
  }
  part.fragments = views;
  return part;
}

}  // namespace frag::trainer
