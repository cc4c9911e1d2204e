// SPDX-License-Identifier: Apache-2.0
#include "frag/model.h"
#include "libfrag/operations/tables.h"

#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/export/threads.h"
#include "libfrag/report/table_output.h"
#include "trainer/api/checked_call.h"
#include "trainer/api/method.h"
#include "trainer/api/portable_export.h"
#include "trainer/api/predictions.h"
#include "trainer/api/public_verdict.h"
#include "trainer/fit/run_folder.h"
#include "trainer/nn/compute.h"
#include "trainer/prediction/mask_run.h"
#include "trainer/report/figures.h"

namespace frag {
namespace {

namespace fs = std::filesystem;
using trainer::with_errors_of_libfrag;

trainer::EvaluationRequest request_of(const EvaluateOptions& options,
                                      std::optional<Precision> precision) {
  operations::Table(options).check();
  return {.split = options.split,
          .count = options.count,
          .seed = options.seed,
          .balance = options.balanced ? Balance::by_class : Balance::none,
          .views = options.views,
          .as_cut = options.as_cut,
          .precision = precision,
          .target_accuracy = options.target_accuracy};
}

void warn_of_options_without_images(const EvaluateOptions& given, bool has_precision) {
  Json stated = operations::Table(given).affecting(cli::Kept::nothing);
  stated.erase("predictions");  // it has a warning of its own
  if (has_precision) stated["precision"] = true;
  std::vector<std::pair<const char*, bool>> keys;
  for (auto one = stated.begin(); one != stated.end(); ++one)
    keys.emplace_back(one.key().c_str(), true);
  warn_of_unused(keys, "without images, the report shows the figures that the weights carry");
}

std::string name_of_folder(const fs::path& model) {
  const fs::path path = model.lexically_normal();
  return (path.has_filename() ? path : path.parent_path()).filename().string();
}

void write_figures(const trainer::Report& facts, const fs::path& folder, ModelReport& report) {
  std::vector<Figure> figures;
  if (facts.verdict != nullptr) figures = draw_figures(*facts.verdict, facts.trial);
  if (figures.empty())
    return tell_note(
        "no plots were written; they need a dataset with three specimens in each class");
  std::set<std::string> written;
  for (const Figure& figure : figures) {
    write_output(folder / figure.name, figure.file());
    written.insert(figure.name);
    report.figures.emplace_back(folder / figure.name, figure.caption);
  }
  for (const auto& entry : fs::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if ((name.starts_with("roc-") || name == "confusion.svg") && !written.contains(name))
      tell_note(entry.path().string() + " is not of this report; give each report its own folder");
  }
}

}  // namespace

void compute_on(const std::string& device, int threads) {
  with_errors_of_libfrag([&] {
    if (threads < 0 || threads > 1024)
      throw Error(Errc::usage, "<threads> must be 0 to 1024"_spelled);
    trainer::set_compute_threads(threads);
    trainer::set_compute_device(device);
  });
}

struct Model::Impl {
  fs::path path;  // absolute, for the record of its run
  std::optional<Precision> precision;
  std::unique_ptr<trainer::Method> method;
  std::string digest;  // of its weights

  std::vector<std::string> methods_for(const PredictOptions& options) const {
    if (options.result_folder.empty()) return {};
    const std::optional<trainer::Verdict> stored = method->verdict();
    return trainer::methods_of(
        {"", method->card(), trainer::read_run_record(path), stored ? &*stored : nullptr});
  }
};

Model::Model(const fs::path& path, const std::string& precision) {
  with_errors_of_libfrag([&] {
    const std::optional<Precision> wanted = trainer::precision_named(precision);
    std::string digest;
    rounds::ModelWeights weights = [&] {
      const rounds::WeightsFile file = trainer::load_weights(path);
      digest = xxh3_128_hex(file.file);
      return rounds::read_weights(file);
    }();
    const auto open = trainer::classifies_pixels(weights.layout.card) ? trainer::method_of_pixels
                                                                      : trainer::method_of_images;
    impl_ = std::make_unique<Impl>(
        Impl{fs::absolute(path), wanted, open(path.string(), std::move(weights), wanted), digest});
  });
}

Model::~Model() = default;
Model::Model(Model&&) noexcept = default;
Model& Model::operator=(Model&&) noexcept = default;

const std::vector<std::string>& Model::classes() const {
  return impl_->method->card().classes;
}

std::vector<std::array<std::uint8_t, 3>> Model::colours() const {
  std::vector<std::array<std::uint8_t, 3>> all;
  for (const Colour& one : trainer::class_colours(impl_->method->card()))
    all.push_back({one.red, one.green, one.blue});
  return all;
}

std::string Model::unit() const {
  const trainer::ModelCard& card = impl_->method->card();
  if (const auto own = task_of(card.target).unit; !own.empty()) return std::string(own);
  return card.views.per_group ? "group" : "image";
}

std::optional<Verdict> Model::verdict() const {
  return with_errors_of_libfrag([&] {
    const std::optional<trainer::Verdict> stored = impl_->method->verdict();
    return stored ? std::optional(trainer::public_verdict(*stored)) : std::nullopt;
  });
}

Predictions Model::predict(const std::vector<std::string>& places, const PredictOptions& options) {
  return with_errors_of_libfrag([&] {
    return impl_->method->predict({places, {}, impl_->digest, impl_->methods_for(options)},
                                  options);
  });
}

Predictions Model::predict_pixels(std::span<const NamedPixels> images,
                                  const PredictOptions& options) {
  return with_errors_of_libfrag([&] {
    return impl_->method->predict({{}, images, impl_->digest, impl_->methods_for(options)},
                                  options);
  });
}

Predictions measure_masks(const std::vector<std::string>& places, const std::string& masks,
                          const PredictOptions& options) {
  return with_errors_of_libfrag(
      [&] { return trainer::measure_given_masks(places, masks, options); });
}

ModelEvaluation Model::evaluate(const std::vector<std::string>& places,
                                const EvaluateOptions& options) {
  return with_errors_of_libfrag([&] {
    const ThreadLimit threads(0);
    if (places.empty()) throw Error(Errc::usage, "name the labelled images to evaluate on");
    const trainer::EvaluationRequest request = request_of(options, impl_->precision);
    for (const std::string& place : places) note_source(place);
    std::optional<TableOutput> table;
    if (!options.predictions.empty()) table.emplace(options.predictions);
    const auto test = impl_->method->test(places, options, request);
    if (table) {
      table->write(trial_csv(test->trial(), test->verdict()));
      table->commit();
    }
    Json json = test->json();
    json["device"] = trainer::compute_device();
    const Verdict verdict = trainer::public_verdict(test->verdict());
    return ModelEvaluation{verdict, test->measures() + "\n" + verdict.text, json_text(json, 2),
                           trainer::format_classes(test->verdict()) + "\n" + verdict.summary};
  });
}

ModelReport Model::report(const fs::path& page, const ModelReportOptions& options) {
  return with_errors_of_libfrag([&] {
    const ThreadLimit threads(0);
    const trainer::ModelCard& card = impl_->method->card();
    if (options.places.empty())
      warn_of_options_without_images(options.test, impl_->precision.has_value());
    warn_of_unused({{"predictions", !options.test.predictions.empty()}},
                   "only an evaluation writes them");
    if (!options.figures.empty() && task_of(card.target).has_maps) {
      throw Error(Errc::usage,
                  "a classifier of pixels has no ROC curves; leave out <figures>"_spelled);
    }
    note_source(impl_->path);
    for (const std::string& place : options.places) note_source(place);
    OutputFile file(page);
    if (!options.figures.empty()) make_folders(options.figures);
    const trainer::EvaluationRequest request = request_of(options.test, impl_->precision);
    trainer::Report facts{options.title.empty() ? name_of_folder(impl_->path) : options.title, card,
                          trainer::read_run_record(impl_->path)};
    const std::optional<trainer::Verdict> stored = impl_->method->verdict();
    if (stored) facts.verdict = &*stored;
    std::unique_ptr<trainer::Test> test;
    if (!options.places.empty()) {
      test = impl_->method->test(options.places, options.test, request);
      test->add_to(facts);
    }
    const std::string html = write_report(facts);
    record_place(PlaceKind::pictures, page);
    file.write(html);
    file.commit();
    const Json json{{"report", page.string()},
                    {"classes", card.classes},
                    {"views", card.views.empty() ? Json() : to_json(card.views)},
                    {"verdict", facts.verdict != nullptr ? to_json(*facts.verdict) : Json()},
                    {"warnings", test ? test->warnings() : std::vector<std::string>()}};
    ModelReport report{std::nullopt, html.size(), {}, json_text(json, 2)};
    if (facts.verdict != nullptr) report.verdict = trainer::public_verdict(*facts.verdict);
    if (!options.figures.empty()) write_figures(facts, options.figures, report);
    return report;
  });
}

std::string Model::export_to(const fs::path& file, const ExportOptions& options) const {
  return with_errors_of_libfrag([&] {
    using trainer::kBioimageio, trainer::kPortable, trainer::kQupath;
    const std::string& form = options.form;
    operations::Table(operations::Exporting{options, file}).check();
    warn_of_unused({{"encoder_licence", !options.encoder_licence.empty() && form != kBioimageio},
                    {"author", !options.authors.empty() && form != kBioimageio},
                    {"licence", !options.licence.empty() && form != kBioimageio}},
                   "only a package for bioimageio has documentation");
    note_source(impl_->path);
    note_source(options.sample);
    if (form == kPortable || form == kBioimageio || form == kQupath) {
      if (!options.sample.empty()) record_place(PlaceKind::exports, file);
      return trainer::export_portable(
          *impl_->method,
          {file.stem(), impl_->method->card(), trainer::read_run_record(impl_->path)}, file,
          options);
    }
    warn_of_unused({{"tile_map", options.tile_map},
                    {"sample", !options.sample.empty()},
                    {"bits", options.bits != 0},
                    {"pixel_size", options.pixel_size != 0}},
                   "the form " + form + " has only the network");
    const trainer::ExportedFile made = impl_->method->exported(options);
    write_output(file, made.bytes);
    const trainer::ModelCard& card = impl_->method->card();
    const char* colours = card.channels == 1   ? "grey"
                          : card.channels == 3 ? "colour"
                                               : "multichannel";
    return file.string() + ": " +
           join({card.model, colours, made.input, join(card.classes, ", "),
                 format_bytes(made.bytes.size())},
                ", ") +
           "\n" + made.advice;
  });
}

}  // namespace frag
