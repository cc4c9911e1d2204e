// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/measuring.h"

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "trainer/data/dyes.h"
#include "trainer/data/texture.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/metrics/neighbours.h"
#include "trainer/evaluation/trials.h"
#include "trainer/model/predict/leak_warning.h"
#include "trainer/model/predict/predictor.h"
#include "trainer/prediction/input/dataset_pictures.h"
#include "trainer/prediction/input/read_ahead.h"
#include "trainer/prediction/output/remark_list.h"

namespace frag::trainer {
namespace {

// The data that a network measured on `split` may have learned from.
std::optional<SampleSpec> training_pool(const Catalog& catalog, const std::string& split) {
  if (split.starts_with("fold"))
    return SampleSpec{.count = {}, .fold = parse_integer(split.substr(4))};
  if (has_split(catalog, "train")) return SampleSpec{.split = "train", .count = {}};
  return std::nullopt;
}

class Measurer {
 public:
  Measurer(Classifier& classifier, Access& access, const EvaluationRequest& request)
      : classifier_(classifier),
        card_(classifier.card()),
        access_(access),
        catalog_(access.catalog()),
        request_(request),
        has_images_(!catalog_.recipe().labels.within_sources() && catalog_.packing() == nullptr) {
    for (const std::string& name : catalog_.classes()) {
      const auto found = std::ranges::find(card_.classes, name);
      if (found == card_.classes.end())
        check_classes(card_, catalog_.classes(), "dataset " + catalog_.id().substr(0, 12));
      numbers_.push_back(static_cast<std::uint32_t>(found - card_.classes.begin()));
    }
    trial_.classes = card_.classes;
  }

  Measurement run() && {
    const Transcript held(Transcript::Mode::holds_back);
    choose_sources();
    const Precision precision = classifier_.pack(request_.precision);
    card_.views.empty() ? try_fragments() : try_images(precision);
    describe_sources(trial_, catalog_);
    if (!card_.seen.published.empty()) {
      tell_remark({"the network began with the weights of " + join(card_.seen.published, ", ") +
                   ", whose images are not listed"});
    }
    trial_.target_accuracy = request_.target_accuracy;
    trial_.is_foreign =
        2 * unfamiliar_ > trial_.truth.size() ||
        (trial_.unit != "fragment" && is_foreign_batch(unfamiliar_, trial_.truth.size()));
    if (unfamiliar_ > 0 && (trial_.unit != "fragment" || trial_.is_foreign)) {
      tell_remark({format_count(unfamiliar_) + " of " + count_of(trial_.truth.size(), trial_.unit) +
                       " do not look like those that the network was trained on",
                   trial_.is_foreign});
    }
    Measurement result{
        evaluate(std::move(trial_), count_seen(measured_, card_, catalog_), request_.seed),
        std::move(fragments_), std::move(image_of_)};
    result.split = request_.split;
    result.dataset = catalog_.id();
    remarks_.tell();
    std::ranges::copy(held.texts(Event::Kind::warning), std::back_inserter(result.warnings));
    std::ranges::copy(held.texts(Event::Kind::note), std::back_inserter(result.notes));
    return result;
  }

 private:
  void choose_sources() {
    for (std::uint32_t i = 0; i < catalog_.sources().size(); ++i) {
      if (catalog_.sources().split(i) == request_.split) unseen_.push_back(i);
    }
    const std::size_t all = unseen_.size();
    leave_out_seen(unseen_, catalog_, card_, request_.split);
    if (unseen_.size() == all) unseen_.clear();
  }

  // The sample without the images that the model has seen; null if it has seen none.
  std::shared_ptr<const SampleList> draw_unseen(SampleSpec& spec) const {
    if (unseen_.empty()) return nullptr;
    std::vector left_out(catalog_.sources().size(), true);
    for (const std::uint32_t source : unseen_) left_out[source] = false;
    const Sampler sampler(catalog_, left_out);
    spec.count = request_.count;
    const SampleList list = sampler.draw(spec).first(request_.count.value_or(kUsualFragments));
    spec.count = list.size();
    std::vector<FragmentId> ids(list.size());
    for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = list.at(i);
    return std::make_shared<const SampleList>(std::move(ids));
  }

  // Of these sources; none: of the split.
  void read_pictures(std::vector<std::uint32_t> sources, const VisitSome& visit) {
    PictureRules rules = rules_of(card_);
    rules.split = request_.split;
    rules.as_cut = request_.as_cut;
    rules.sources = std::move(sources);
    std::vector<std::unique_ptr<PictureSource>> places;
    places.push_back(
        open_dataset_pictures({std::shared_ptr<void>(), &access_.store()}, "the dataset", rules));
    Progress progress(request_.split, places.front()->size(), "images");
    read_ahead(
        places, !card_.views.empty(), visit,
        [](const std::string& name, const Notice& reason) {
          throw Error(Errc::bad_input, reason.after(name + ": "));
        },
        [&] { progress.add(1); });
  }

  std::uint32_t truth_of(std::uint32_t source) const {
    return numbers_[catalog_.sources().class_number(source)];
  }

  void try_images(Precision precision) {
    if (request_.views != 1 || request_.count) {
      throw Error(Errc::usage,
                  "this classifier chooses its own views, and is measured on all images of the "
                  "split; leave out <views> and <count>"_spelled);
    }
    if (!has_images_) {
      throw Error(
          Errc::bad_input,
          "this classifier gives one class to a whole image; give a dataset of such images, "
          "not tars or classes from masks or outlines");
    }
    trial_.unit = card_.views.per_group ? "group" : "image";
    Predictor predictor(classifier_, 1, home_of_layers(classifier_.network, precision, ""));
    std::map<std::string, std::pair<std::uint32_t, Viewed>> groups;  // with their first source
    const auto add_item = [&](std::uint32_t source, const Viewed& viewed) {
      const PicturePrediction prediction = predictor.predict("", viewed);
      trial_.sources.push_back(source);
      trial_.truth.push_back(truth_of(source));
      for (const double share : prediction.mean)
        trial_.probabilities.push_back(static_cast<float>(share));
      std::ranges::copy(viewed.moments, std::back_inserter(trial_.moments));
      if (prediction.is_unfamiliar()) ++unfamiliar_;
    };
    const auto add_image = [&](const Picture& picture, const Viewed& viewed) {
      const std::uint32_t source = picture.source.value();
      for (const PictureRemark& remark : viewed.remarks) remarks_.add(picture.name, remark);
      measured_.push_back(source);
      if (!card_.views.per_group) return add_item(source, viewed);
      auto& [first, all] = groups.try_emplace(picture.group, source, Viewed()).first->second;
      if (truth_of(first) != truth_of(source)) {
        throw Error(Errc::bad_input, "the group " + in_quotes(picture.group) +
                                         " has several classes, but the classifier gives it one");
      }
      all.append(viewed);
    };
    read_pictures(unseen_, [&](std::span<const Picture> pictures) {
      auto viewed = predictor.view(pictures, [](const Picture&) { return [](std::uint64_t) {}; });
      for (std::size_t i = 0; i < pictures.size(); ++i) add_image(pictures[i], viewed[i].get());
    });
    predictor.finish();
    for (const auto& [name, group] : groups) add_item(group.first, group.second);
    image_of_ = [&store = access_.store(), sources = trial_.sources](std::size_t item) {
      return store.open_source(sources[item]).overview(kItemEdge);
    };
  }

  void try_fragments() {
    SampleSpec spec{
        .split = request_.split, .count = {}, .seed = request_.seed, .balance = request_.balance};
    // Also checks that the split exists.
    spec.count = request_.count.value_or(usual_count(catalog_, spec, kUsualFragments));
    const auto instead = draw_unseen(spec);
    FragmentSet test = read_fragments(access_, spec, classifier_.network.input(), request_.split,
                                      {}, instead.get());
    const bool again = needs_cutting(test);
    if (again) test = cut_as_trained(test, request_.count.value_or(kUsualFragments), true);
    test.renumber(numbers_);
    trial_.unit = "fragment";
    trial_.truth = test.labels();
    for (const std::uint32_t source : test.sources())
      trial_.sources.push_back(image_of(catalog_, source));
    measured_ = trial_.sources;
    FragmentAnswers answers = classifier_.classify(test, request_.views);
    trial_.probabilities = std::move(answers.probabilities);
    if (card_.textures && !classifier_.familiarity)
      answers.unfamiliar = unfamiliarity(*card_.textures, test);
    unfamiliar_ = static_cast<std::uint64_t>(
        std::ranges::count_if(answers.unfamiliar, [](double distance) { return distance > 1; }));
    if (std::optional<SampleSpec> pool = training_pool(catalog_, request_.split)) {
      pool->seed = request_.seed;
      pool->count = usual_count(catalog_, *pool, test.size());
      FragmentSet train = read_fragments(access_, *pool, test.shape(), "baseline");
      if (again) train = cut_as_trained(train, test.size(), false);
      train.renumber(numbers_);
      trial_.baseline = nearest_neighbours(train.moments(), train.labels(), test.moments(),
                                           static_cast<std::size_t>(2 * test.shape().channels));
    }
    if (!again) {
      trial_.ids = test.ids();
      image_of_ = [&access = access_, spec, instead](std::size_t item) {
        const std::vector<std::uint64_t> position{item};
        Image image;
        access.read({.spec = spec, .instead = instead.get(), .order = &position},
                    [&](Fragment fragment) { image = std::move(fragment.pixels); });
        return image;
      };
    } else {
      image_of_ = [test](std::size_t item) { return test.image(item); };
    }
    fragments_ = std::move(test);
  }

  // Whether `predict` would prepare these sources otherwise. Else it names what differs.
  bool needs_cutting(const FragmentSet& test) {
    const InputFacts trained = facts_of(card_);
    InputFacts given = facts_of(catalog_, test);
    given.all_classes = members_of(test.labels()).size() == card_.classes.size();
    for (const std::vector<std::string>& dyes :
         card_.dyes.empty() ? std::vector<std::vector<std::string>>() : dyes_in(access_, test)) {
      if (given.dyes.empty() || dyes != card_.dyes) given.dyes = dyes;
    }
    const std::vector<Difference> differences = compare_input(trained, given);
    if (has_images_ && trained.recipe && !request_.as_cut &&
        is_cut_again(catalog_, trained, given, differences))
      return true;
    for (const Difference& difference : differences)
      tell_remark({difference.with_advice(), difference.severe});
    return false;
  }

  // About `count` upright fragments of the sample's sources, in the shares that they have there.
  FragmentSet cut_as_trained(const FragmentSet& sample, std::uint64_t count, bool remarks) {
    const Members members = members_of(sample.sources());
    std::vector<std::uint32_t> sources;
    for (const auto& [source, drawn] : members) sources.push_back(source);
    FragmentSet set(sample.shape());
    const auto add_fragments = [&](const Picture& picture) {
      const std::uint32_t source = picture.source.value();
      const auto most =
          static_cast<std::int64_t>(members.at(source).size() * count / sample.size());
      for (const std::uint64_t tile : some_tiles(picture.tiles, std::max<std::int64_t>(1, most))) {
        throw_if_stopped();
        set.add(render_tile(picture, tile), catalog_.sources().class_number(source), source);
      }
      for (const PictureRemark& remark : picture.remarks) {
        if (remarks) remarks_.add(picture.name, remark);
      }
    };
    read_pictures(sources, [&](std::span<const Picture> pictures) {
      std::ranges::for_each(pictures, add_fragments);
    });
    if (!remarks) return set;
    InputFacts given = facts_of(catalog_, set);
    given.all_classes = members_of(set.labels()).size() == card_.classes.size();
    given.tile.reset();  // each image has said how it was prepared
    given.recipe.reset();
    given.channels = card_.channels;  // the levels tell whether they differ
    given.bits = 0;
    for (const Difference& difference : compare_input(facts_of(card_), given))
      tell_remark({difference.with_advice(), difference.severe});
    return set;
  }

  static constexpr std::int64_t kItemEdge = 256;

  Classifier& classifier_;
  const ModelCard& card_;
  Access& access_;
  const Catalog& catalog_;
  const EvaluationRequest& request_;
  const bool has_images_;               // whole ones, each of one class
  std::vector<std::uint32_t> numbers_;  // of the dataset's classes in the classifier
  Trial trial_;
  std::vector<std::uint32_t> unseen_;    // the sources to measure; empty: all of the split
  std::vector<std::uint32_t> measured_;  // sources
  std::uint64_t unfamiliar_ = 0;         // items
  RemarkList remarks_;
  std::optional<FragmentSet> fragments_;
  std::function<Image(std::size_t)> image_of_;
};

}  // namespace

Measurement measure(Classifier& classifier, Access& access, const EvaluationRequest& request) {
  return Measurer(classifier, access, request).run();
}

}  // namespace frag::trainer
