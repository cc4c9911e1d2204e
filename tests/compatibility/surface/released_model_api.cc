// SPDX-License-Identifier: Apache-2.0
//
// As released_api.cc, for the declarations of <frag/model.h>, which need LibTorch. Never adapt it
// to a changed header.
#include <array>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <functional>
#include <iostream>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "declarations.h"
#include "frag/error.h"
#include "frag/model.h"

namespace {

using namespace frag;
using namespace released;
using std::int64_t, std::uint64_t, std::size_t, std::optional, std::string, std::vector;
using Path = std::filesystem::path;
using Texts = vector<string>;
using Grade = Verdict::Grade;

static_assert(
    counts_from_zero<Grade::unknown, Grade::chance, Grade::weak, Grade::doubtful, Grade::good>());
static_assert(std::is_same_v<RecipeKeys, vector<std::pair<string, string>>>);
static_assert(std::is_same_v<decltype(kMostMapPixels), const int64_t> &&
              kMostMapPixels >= int64_t{1} << 26);
static_assert(kMoves<Model> && std::is_constructible_v<Model, Path> &&
              std::is_constructible_v<Model, Path, string>);

// The arguments that a call may leave out.
template <typename M>
constexpr bool kHasDefaults = requires(M model, Texts places, vector<NamedPixels> images) {
  compute_on("cpu");
  model.predict(places);
  model.predict_pixels(images);
  model.evaluate(places);
  model.report(Path());
  model.export_to(Path());
};
static_assert(kHasDefaults<Model>);

// A Model has no default, so has_members() cannot make this struct.
template <typename T>
constexpr bool kIsTrainedModel = requires(Model model, T made) {
  T{std::move(model), Exactly<Verdict>{}, Exactly<Path>{}, Exactly<vector<SkippedImage>>{},
    Exactly<string>{}};
  requires std::is_same_v<decltype(made.model), Model>;
  requires std::is_same_v<decltype(made.verdict), Verdict>;
  requires std::is_same_v<decltype(made.report), Path>;
  requires std::is_same_v<decltype(made.skipped), vector<SkippedImage>>;
  requires std::is_same_v<decltype(made.json), string>;
};
static_assert(kIsTrainedModel<TrainedModel>);

void members_of_verdicts() {
  has_members<Score, double, optional<std::array<double, 2>>>("Score", &Score::value,
                                                              &Score::interval);
  using W = Verdict::Warning;
  has_members<W, string, string>("Verdict::Warning", &W::kind, &W::text);
  using V = Verdict;
  has_members<V, Grade, string, optional<Score>, double, vector<optional<Score>>, string, uint64_t,
              uint64_t, vector<W>, string, string, string>(
      "Verdict", &V::grade, &V::measure, &V::score, &V::chance, &V::classes, &V::unit, &V::items,
      &V::groups, &V::warnings, &V::summary, &V::text, &V::json);
}

void members_of_predictions() {
  using N = NamedPixels;
  has_members<N, string, Pixels, string>("NamedPixels", &N::name, &N::pixels, &N::group);
  using O = PredictOptions;
  has_members<O, double, string, int, string, string, string, bool, Path, bool, bool, bool, bool,
              size_t, bool, Path, Path, Path, Path, Path, Path, string, string, size_t, uint64_t,
              std::function<void(const string&)>, Texts>(
      "PredictOptions", &O::pixel_size, &O::angles, &O::views, &O::channel_files, &O::group,
      &O::split, &O::as_cut, &O::invitation, &O::shares, &O::map, &O::probability_map, &O::features,
      &O::thumbnails, &O::json, &O::table, &O::fragments_table, &O::groups_table, &O::points_table,
      &O::map_folder, &O::outline_folder, &O::map_form, &O::outline_form, &O::points, &O::seed,
      &O::on_line, &O::leave_out);
  using P = Prediction;
  has_members<P, string, string, std::uint32_t, vector<double>, optional<double>, optional<bool>,
              vector<double>, vector<float>, int64_t, int64_t, vector<std::int32_t>, vector<float>,
              string, double>("Prediction", &P::name, &P::group, &P::label, &P::probabilities,
                              &P::unfamiliar, &P::check, &P::shares, &P::features, &P::width,
                              &P::height, &P::map, &P::probability_map, &P::thumbnail, &P::doubt);
  using A = Predictions;
  has_members<A, vector<P>, vector<SkippedImage>, Texts, Texts, bool, string, string>(
      "Predictions", &A::images, &A::left_out, &A::notes, &A::warnings, &A::unfamiliar_batch,
      &A::summary, &A::json);
}

void members_of_tests_and_exports() {
  using E = EvaluateOptions;
  has_members<E, RecipeKeys, string, optional<uint64_t>, bool, uint64_t, int, bool, double, Path>(
      "EvaluateOptions", &E::labels, &E::split, &E::count, &E::balanced, &E::seed, &E::views,
      &E::as_cut, &E::target_accuracy, &E::predictions);
  using M = ModelEvaluation;
  has_members<M, Verdict, string, string>("ModelEvaluation", &M::verdict, &M::text, &M::json);
  using O = ModelReportOptions;
  has_members<O, Texts, E, string, Path>("ModelReportOptions", &O::places, &O::test, &O::title,
                                         &O::figures);
  using R = ModelReport;
  has_members<R, optional<Verdict>, uint64_t, vector<std::pair<Path, string>>, string>(
      "ModelReport", &R::verdict, &R::bytes, &R::figures, &R::json);
  using X = ExportOptions;
  has_members<X, string, bool, bool, Path, int, double, string>(
      "ExportOptions", &X::form, &X::forget_sources, &X::tile_map, &X::sample, &X::bits,
      &X::pixel_size, &X::encoder_licence);
}

void members_of_trainings() {
  using T = TrainOptions;
  has_members<T, Texts, Path, Path, RecipeKeys, Path, Path, bool, string, string, optional<double>,
              bool, double, bool, Path, bool, bool, string, optional<string>, optional<int64_t>,
              string, string, string, Path, string, string, Path>(
      "TrainOptions", &T::places, &T::output, &T::recipe, &T::keys, &T::groups, &T::history,
      &T::independent, &T::only_split, &T::per, &T::minutes, &T::natural_frequencies,
      &T::target_accuracy, &T::force, &T::invitation, &T::from_scratch, &T::frozen, &T::from,
      &T::model, &T::input, &T::pooling, &T::depths, &T::precision, &T::features, &T::command,
      &T::title, &T::colours);
}

void functions_and_methods() {
  has_function<void(const string&, int)>(compute_on);
  has_function<const char*(Grade)>(name_of);
  has_function<TrainedModel(const TrainOptions&)>(train);
  has_method<Model, const Texts&() const>(&Model::classes);
  has_method<Model, vector<std::array<std::uint8_t, 3>>() const>(&Model::colours);
  has_method<Model, string() const>(&Model::unit);
  has_method<Model, optional<Verdict>() const>(&Model::verdict);
  has_method<Model, Predictions(const Texts&, const PredictOptions&)>(&Model::predict);
  has_method<Model, Predictions(std::span<const NamedPixels>, const PredictOptions&)>(
      &Model::predict_pixels);
  has_method<Model, ModelEvaluation(const Texts&, const EvaluateOptions&)>(&Model::evaluate);
  has_method<Model, ModelReport(const Path&, const ModelReportOptions&)>(&Model::report);
  has_method<Model, string(const Path&, const ExportOptions&) const>(&Model::export_to);
  expect(name_of(Grade::doubtful) == string("doubtful"), "the name of a grade");
}

// What a program gets for the members that it leaves out.
void defaults() {
  const PredictOptions asked;
  expect(asked.pixel_size == 0 && asked.angles == "0" && asked.views == 1 && !asked.as_cut &&
             !asked.shares && !asked.map && !asked.probability_map && !asked.features &&
             asked.thumbnails == 0 && !asked.json && asked.map_form == "png" &&
             asked.points == 200 && asked.seed == 1,
         "the defaults of PredictOptions");
  const EvaluateOptions test;
  expect(test.split == "test" && !test.count && test.balanced && test.seed == 1 &&
             test.views == 1 && !test.as_cut && test.target_accuracy == 0.95,
         "the defaults of EvaluateOptions");
  const ExportOptions file;
  expect(file.form == "onnx" && !file.forget_sources && !file.tile_map && file.bits == 0 &&
             file.pixel_size == 0,
         "the defaults of ExportOptions");
  const TrainOptions training;
  expect(!training.independent && !training.minutes && !training.natural_frequencies &&
             training.target_accuracy == 0.95 && !training.force && !training.from_scratch &&
             !training.frozen && training.precision == "auto",
         "the defaults of TrainOptions");
}

void added_in_0_6_0() {
  using O = PredictOptions;
  has_members<O, double, string, int, string, string, string, bool, Path, bool, bool, bool, bool,
              size_t, bool, Path, Path, Path, Path, Path, Path, string, string, size_t, uint64_t,
              std::function<void(const string&)>, Texts, RecipeKeys, string, optional<int64_t>,
              bool, string, double, Path>(
      "PredictOptions", &O::pixel_size, &O::angles, &O::views, &O::channel_files, &O::group,
      &O::split, &O::as_cut, &O::invitation, &O::shares, &O::map, &O::probability_map, &O::features,
      &O::thumbnails, &O::json, &O::table, &O::fragments_table, &O::groups_table, &O::points_table,
      &O::map_folder, &O::outline_folder, &O::map_form, &O::outline_form, &O::points, &O::seed,
      &O::on_line, &O::leave_out, &O::reading, &O::region, &O::tile, &O::compute_all, &O::part,
      &O::default_pixel_size, &O::result_folder);
  using X = ExportOptions;
  has_members<X, string, bool, bool, Path, int, double, string, Texts, string>(
      "ExportOptions", &X::form, &X::forget_sources, &X::tile_map, &X::sample, &X::bits,
      &X::pixel_size, &X::encoder_licence, &X::authors, &X::licence);
  using T = TrainOptions;
  has_members<T, Texts, Path, Path, RecipeKeys, Path, Path, bool, string, string, optional<double>,
              bool, double, bool, Path, bool, bool, string, optional<string>, optional<int64_t>,
              string, string, string, Path, string, string, Path, bool>(
      "TrainOptions", &T::places, &T::output, &T::recipe, &T::keys, &T::groups, &T::history,
      &T::independent, &T::only_split, &T::per, &T::minutes, &T::natural_frequencies,
      &T::target_accuracy, &T::force, &T::invitation, &T::from_scratch, &T::frozen, &T::from,
      &T::model, &T::input, &T::pooling, &T::depths, &T::precision, &T::features, &T::command,
      &T::title, &T::colours, &T::warm_start);
  has_function<string(const TrainOptions&)>(plan_of_training);
  const PredictOptions asked;
  expect(!asked.tile && !asked.compute_all && asked.default_pixel_size == 0 && !T{}.warm_start,
         "the defaults of the members of 0.6.0");
}

void open_nothing() {
  optional<Errc> code;
  try {
    Model model("no such model");
    model = Model(Model("no such model", "full"));
  } catch (const Error& error) {
    code = error.code();
  }
  expect(code == Errc::not_found, "a model that does not exist is not found");
}

}  // namespace

int main() {
  try {
    members_of_verdicts();
    members_of_predictions();
    members_of_tests_and_exports();
    members_of_trainings();
    functions_and_methods();
    defaults();
    added_in_0_6_0();
    open_nothing();
  } catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    return 1;
  }
  return 0;
}
