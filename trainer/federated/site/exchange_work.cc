// SPDX-License-Identifier: Apache-2.0
//
// A site in one exchange: it embeds its images once, sums them, and tests the heads of each fold.
#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "trainer/auto/encoder/item_features.h"
#include "trainer/federated/site/site_work.h"

namespace frag::trainer {
namespace {

class ExchangeWork : public SiteWork {
 public:
  explicit ExchangeWork(SiteScene scene) : scene_(std::move(scene)) {
    const std::vector<GroupedImage>& images = scene_.data.images();
    for (std::uint32_t i = 0; i < images.size(); ++i) {
      if (images[i].label != kWithheld)
        items_.all.push_back({.sources = {i}, .label = images[i].label, .group = images[i].group});
    }
  }

  std::vector<std::int64_t> learn(const SiteOrder& /*order*/, const std::string& weights,
                                  Json& /*note*/) override {
    embed(weights);
    return moments().numbers();
  }

  SiteTest test(const SiteOrder& order, const std::string& first,
                const std::string& last) override {
    embed(first);
    note_lonely_classes(order.counts);
    const std::vector<LinearHead> joint = heads_from_bytes(scene_.fetch(last), scene_.task.moments);
    std::vector<LinearHead> alone;
    if (scene_.task.trains_alone && std::ranges::count(scene_.data.own_classes(), true) > 1)
      alone = fit_summed_ridge(moments(), scene_.task.ridge).without_fold;
    SiteTest test{.classes = scene_.task.classes.size()};
    for (std::size_t i = 0; i < items_.all.size(); ++i) {
      const Item& item = items_.all[i];
      const std::uint32_t fold = scene_.data.folds()[item.sources.front()];
      const LinearHead& head = joint[fold];
      if (!knows_class(head, item.label)) continue;
      test.truth.push_back(item.label);
      test.groups.push_back(item.group);
      head.apply(features_[i], test.joint);
      if (!alone.empty()) alone[fold].apply(features_[i], test.alone);
    }
    return test;
  }

 private:
  void embed(const std::string& encoder_file) {
    if (encoder_file == embedded_) return;
    const std::string what = "the job's encoder";
    const auto weights = rounds::read_weights(rounds::parse_weights(scene_.fetch(encoder_file)));
    Network network(model_card_from_json(weights.layout.card, what), weights, what);
    const std::vector<ViewScale> scales = network.card().views.scales;
    if (scales.empty() || network.feature_count() == 0)
      throw Error(Errc::bad_input, what + " has no views or no features");
    network.pack(Precision::full);
    FeatureKeeper keeper(network, home_of_layers(network, Precision::full, scene_.features));
    const std::vector<Bags> bags =
        embed_items(*scene_.data.prepared().folder, items_, scales, network, keeper);
    features_.assign(items_.all.size(), {});
    for (std::size_t i = 0; i < features_.size(); ++i) {
      for (const Bags& scale : bags)
        std::ranges::copy(scale.mean(i), std::back_inserter(features_[i]));
    }
    embedded_ = encoder_file;
  }

  Moments moments() const {
    const std::vector<std::uint32_t>& folds = scene_.data.folds();
    Moments moments(scene_.task.moments);
    for (std::size_t i = 0; i < features_.size(); ++i)
      moments.add(features_[i], items_.all[i].label, folds[items_.all[i].sources.front()]);
    return moments;
  }

  void note_lonely_classes(const std::vector<std::int64_t>& totals) const {
    std::vector<std::string> names;
    for (const SiteClass& one : scene_.data.classes()) {
      if (one.label != kWithheld && totals[one.label] == static_cast<std::int64_t>(one.images))
        names.push_back(one.name);
    }
    if (!names.empty())
      tell_note("only this site seems to have " + join(names, ", ") + "; the total shows its sums");
  }

  const SiteScene scene_;
  Items items_;
  std::string embedded_;                      // the digest of the encoder of `features_`
  std::vector<std::vector<float>> features_;  // per item: the mean of each scale
};

}  // namespace

std::unique_ptr<SiteWork> exchange_work(SiteScene scene) {
  return std::make_unique<ExchangeWork>(std::move(scene));
}

}  // namespace frag::trainer
