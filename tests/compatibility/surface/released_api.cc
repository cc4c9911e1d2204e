// SPDX-License-Identifier: Apache-2.0
//
// A program written against the public headers of each release. It uses all their declarations, so
// it stops compiling or linking if one is lost or changes. Never adapt it to a changed header.
// released_model_api.cc has those that need LibTorch.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "declarations.h"
#include "frag/batches.h"
#include "frag/check.h"
#include "frag/cut.h"
#include "frag/dataset.h"
#include "frag/error.h"
#include "frag/events.h"
#include "frag/fetch.h"
#include "frag/notice.h"
#include "frag/plan.h"
#include "frag/render.h"
#include "frag/sample.h"
#include "frag/split.h"
#include "frag/stop.h"

namespace {

using namespace frag;
using namespace released;
using std::int64_t, std::uint32_t, std::uint64_t, std::optional, std::string, std::vector;
using Path = std::filesystem::path;
using Texts = vector<string>;
using Pairs = vector<std::pair<string, string>>;

static_assert(counts_from_zero<Errc::internal, Errc::usage, Errc::bad_input, Errc::not_found,
                               Errc::io, Errc::unavailable, Errc::refused, Errc::partial,
                               Errc::finding, Errc::interrupted>());
static_assert(counts_from_zero<FindingKind::group, FindingKind::file, FindingKind::pixels,
                               FindingKind::picture>());
static_assert(counts_from_zero<WarningKind::label, WarningKind::name, WarningKind::location,
                               WarningKind::owner, WarningKind::date, WarningKind::slide_image,
                               WarningKind::even>());
static_assert(counts_from_zero<OnBadImage::skip, OnBadImage::stop>());
static_assert(counts_from_zero<OnExisting::add, OnExisting::replace>());
static_assert(counts_from_zero<Storage::copy, Storage::strip, Storage::in_place>());
static_assert(counts_from_zero<SamplePolicy::random, SamplePolicy::fixed_parts,
                               SamplePolicy::changing_parts, SamplePolicy::hybrid>());
static_assert(counts_from_zero<SampleSide::train, SampleSide::test>());
static_assert(counts_from_zero<Balance::by_class, Balance::none, Balance::weighted>());
static_assert(counts_from_zero<Repeats::refuse, Repeats::allow>());

static_assert(std::is_same_v<FragmentId, uint64_t>);
static_assert(std::is_same_v<ClassWeights, std::map<string, uint64_t>>);
static_assert(std::is_same_v<decltype(kMaxWeightSum), const uint64_t> && kMaxWeightSum >= 100'000);
static_assert(std::is_convertible_v<Error*, std::runtime_error*>);
static_assert(kMoves<Dataset> && kMoves<Fetcher> && kMoves<BatchReader>);

void members_of_samples() {
  has_members<Pixels, int64_t, int64_t, int64_t, int, vector<std::uint8_t>>(
      "Pixels", &Pixels::width, &Pixels::height, &Pixels::channels, &Pixels::bits, &Pixels::bytes);
  using S = SampleSpec;
  has_members<S, string, optional<uint64_t>, uint64_t, uint64_t, uint64_t, uint64_t, Balance,
              Repeats, SamplePolicy, uint32_t, uint32_t, optional<uint64_t>, SampleSide,
              optional<uint64_t>, ClassWeights, vector<ClassWeights>>(
      "SampleSpec", &S::split, &S::count, &S::seed, &S::round, &S::part, &S::parts, &S::balance,
      &S::repeats, &S::policy, &S::keep, &S::holdout, &S::holdout_round, &S::side, &S::fold,
      &S::class_weights, &S::part_weights);
  has_members<SplitCount, string, string, uint64_t, uint64_t>(
      "SplitCount", &SplitCount::split, &SplitCount::class_name, &SplitCount::sources,
      &SplitCount::fragments);
  has_members<BatchShape, int64_t, int64_t>("BatchShape", &BatchShape::edge, &BatchShape::channels);
  has_members<Batch, int64_t, int64_t, int64_t, int64_t, int, std::unique_ptr<std::uint8_t[]>,
              vector<uint32_t>>("Batch", &Batch::size, &Batch::height, &Batch::width,
                                &Batch::channels, &Batch::bits, &Batch::pixels, &Batch::classes);
  using B = BatchRequest;
  has_members<B, SampleSpec, uint64_t, uint64_t, uint64_t, BatchShape, int>(
      "BatchRequest", &B::spec, &B::first, &B::step, &B::size, &B::shape, &B::threads);
  using F = FetchedFragment;
  has_members<F, uint64_t, FragmentId, string, string, Pixels>(
      "FetchedFragment", &F::position, &F::id, &F::source, &F::class_name, &F::pixels);
  using R = FetchRequest;
  has_members<R, SampleSpec, uint64_t, std::function<void(const F&, const string&)>,
              std::function<bool()>>("FetchRequest", &R::spec, &R::skip, &R::damaged,
                                     &R::cancelled);
}

void members_of_cuts() {
  using Q = CutRequest;
  has_members<Q, Path, Path, Path, Pairs, OnBadImage, OnExisting, Storage, bool, Path>(
      "CutRequest", &Q::images, &Q::dataset, &Q::recipe, &Q::keys, &Q::on_bad_image,
      &Q::on_existing, &Q::storage, &Q::anonymous, &Q::groups);
  has_members<SkippedImage, string, string>("SkippedImage", &SkippedImage::name,
                                            &SkippedImage::reason);
  using R = CutResult;
  has_members<R, string, string, uint64_t, uint64_t, uint64_t, uint64_t, vector<SkippedImage>,
              Texts, uint64_t, uint64_t, uint64_t, bool>(
      "CutResult", &R::id, &R::parent, &R::resumed, &R::known, &R::added, &R::bytes, &R::skipped,
      &R::notes, &R::sources, &R::fragments, &R::left_out, &R::anonymous);
  has_members<PlannedPart, string, uint64_t, uint64_t>(
      "PlannedPart", &PlannedPart::name, &PlannedPart::sources, &PlannedPart::fragments);
  using P = CutPlan;
  has_members<P, uint64_t, uint64_t, bool, uint64_t, uint64_t, vector<PlannedPart>,
              vector<PlannedPart>, string, vector<SkippedImage>, Texts>(
      "CutPlan", &P::sources, &P::fragments, &P::upper_bounds, &P::dataset_bytes,
      &P::fragment_bytes, &P::classes, &P::splits, &P::split_problem, &P::skipped, &P::notes);
  using O = ResplitOptions;
  has_members<O, optional<string>, optional<int64_t>, optional<string>, optional<uint64_t>, Path>(
      "ResplitOptions", &O::split, &O::folds, &O::group, &O::seed, &O::groups);
}

void members_of_checks() {
  using P = AlikePair;
  has_members<P, uint32_t, uint32_t, int, int, const char*, bool, bool>(
      "AlikePair", &P::first, &P::second, &P::detail, &P::blocks, &P::symmetry, &P::cropped,
      &P::certain);
  using F = Finding;
  has_members<F, FindingKind, string, string, string, string, string, uint64_t, AlikePair>(
      "Finding", &F::kind, &F::first, &F::first_split, &F::second, &F::second_split, &F::group,
      &F::pairs, &F::alike);
  has_members<AuditWarning, WarningKind, string, string>(
      "AuditWarning", &AuditWarning::kind, &AuditWarning::subject, &AuditWarning::what);
  using R = AuditReport;
  has_members<R, string, vector<std::pair<string, uint64_t>>, uint64_t, uint64_t, uint64_t,
              uint64_t, uint64_t, uint64_t, uint64_t, uint64_t, uint64_t, vector<F>, vector<F>,
              vector<F>, Pairs, vector<AuditWarning>>(
      "AuditReport", &R::dataset, &R::splits, &R::sources, &R::groups, &R::files, &R::shared_files,
      &R::pairs_across, &R::candidates, &R::even, &R::alike_within, &R::little, &R::findings,
      &R::within, &R::look, &R::united, &R::warnings);
  has_members<CheckOptions, bool>("CheckOptions", &CheckOptions::rotations);
}

void functions() {
  has_function<Batch(const Dataset&, const vector<FragmentId>&, const BatchShape&)>(render_batch);
  has_function<const char*(FindingKind)>(name_of);
  has_function<const char*(WarningKind)>(name_of);
  has_function<const char*(WarningKind)>(meaning_of);
  has_function<AuditReport(const Path&, const CheckOptions&)>(check);
  has_function<Path(const Path&)>(report_file_of);
  has_function<Path(const Path&)>(key_file_of);
  has_function<CutResult(const CutRequest&)>(cut);
  has_function<Dataset(const Texts&, const string&, std::size_t)>(open_dataset);
  has_function<const char*(Errc)>(name_of);
  has_function<int(Errc)>(exit_status);
  has_function<CutPlan(const CutRequest&)>(plan);
  has_function<string(const Pixels&)>(encode_png);
  has_function<string(const Pixels&, int)>(encode_jpeg);
  has_function<void(const SampleSpec&)>(validate);
  has_function<SampleSpec(const string&)>(parse_sample);
  has_function<SampleSpec(SampleSpec, uint64_t, uint64_t, uint64_t)>(sample_of_part);
  has_function<bool(const SampleSpec&, const SampleSpec&)>(disjoint);
  has_function<string(const SampleSpec&)>(describe_pool);
  has_function<string(const Path&, const ResplitOptions&)>(resplit);
  has_function<string(const Path&)>(undo_resplit);
  has_function<void()>(request_stop);
  has_function<void()>(withdraw_stop);
}

void methods() {
  has_method<BatchReader, optional<Batch>()>(&BatchReader::next);
  has_method<BatchReader, bool(std::chrono::milliseconds)>(&BatchReader::wait);
  has_method<AuditReport, bool() const>(&AuditReport::clean);
  has_method<AuditReport, uint64_t(FindingKind) const>(&AuditReport::count);
  has_method<Dataset, const string&() const>(&Dataset::id);
  has_method<Dataset, const Texts&() const>(&Dataset::classes);
  has_method<Dataset, const Texts&() const>(&Dataset::splits);
  has_method<Dataset, uint64_t() const>(&Dataset::sources);
  has_method<Dataset, uint64_t() const>(&Dataset::fragments);
  has_method<Dataset, uint64_t() const>(&Dataset::kept);
  has_method<Dataset, vector<SplitCount>() const>(&Dataset::counts);
  has_method<Dataset, vector<FragmentId>(const SampleSpec&) const>(&Dataset::draw);
  has_method<Dataset, optional<string>(FragmentId) const>(&Dataset::class_of);
  has_method<Dataset, string(FragmentId) const>(&Dataset::source_of);
  has_method<Dataset, Pixels(FragmentId) const>(&Dataset::render);
  has_method<Error, Errc() const>(&Error::code);
  has_method<Fetcher, const string&() const>(&Fetcher::id);
  has_method<Fetcher, const Texts&() const>(&Fetcher::classes);
  has_method<Fetcher, const Texts&() const>(&Fetcher::splits);
  has_method<Fetcher, void(const FetchRequest&, const std::function<void(FetchedFragment)>&)>(
      &Fetcher::fetch);
  has_method<Fetcher, Texts() const>(&Fetcher::notes);
}

// What a program gets for the members that it leaves out.
void defaults() {
  const SampleSpec spec{.split = "train",
                        .count = {},
                        .seed = 0,
                        .round = 0,
                        .part = 0,
                        .parts = 1,
                        .balance = Balance::by_class,
                        .repeats = Repeats::refuse,
                        .policy = SamplePolicy::random,
                        .keep = 750,
                        .holdout = 0,
                        .holdout_round = {},
                        .side = SampleSide::train,
                        .fold = {}};
  expect(SampleSpec{} == spec, "the defaults of SampleSpec");
  expect(Pixels{} == Pixels{0, 0, 0, 8, {}}, "the defaults of Pixels");
  const BatchRequest batch;
  expect(batch.first == 0 && batch.step == 1 && batch.size == 64 && batch.threads == 0 &&
             batch.shape.edge == 0 && batch.shape.channels == 0,
         "the defaults of BatchRequest");
  const CutRequest request;
  expect(request.on_bad_image == OnBadImage::skip && request.on_existing == OnExisting::add &&
             request.storage == Storage::copy && !request.anonymous,
         "the defaults of CutRequest");
  expect(FetchRequest{}.skip == 0 && !CheckOptions{}.rotations, "the defaults of the others");
}

void added_in_0_3_0() {
  static_assert(static_cast<int>(WarningKind::scale) == 7);
  has_function<vector<FragmentId>(const Dataset&, const SampleSpec&, uint64_t, uint64_t)>(
      draw_share);
  using B = BatchRequest;
  has_members<B, SampleSpec, uint64_t, uint64_t, uint64_t, BatchShape, int, uint64_t, uint64_t>(
      "BatchRequest", &B::spec, &B::first, &B::step, &B::size, &B::shape, &B::threads, &B::rank,
      &B::ranks);
  expect(B{}.rank == 0 && B{}.ranks == 1, "the default share is the whole sample");
  using P = AlikePair;
  has_members<P, uint32_t, uint32_t, int, int, const char*, bool, bool, int, int>(
      "AlikePair", &P::first, &P::second, &P::detail, &P::blocks, &P::symmetry, &P::cropped,
      &P::certain, &P::likeness, &P::distance);
  using F = Finding;
  using R = AuditReport;
  has_members<R, string, vector<std::pair<string, uint64_t>>, uint64_t, uint64_t, uint64_t,
              uint64_t, uint64_t, uint64_t, uint64_t, uint64_t, uint64_t, vector<F>, vector<F>,
              vector<F>, Pairs, vector<AuditWarning>, uint64_t>(
      "AuditReport", &R::dataset, &R::splits, &R::sources, &R::groups, &R::files, &R::shared_files,
      &R::pairs_across, &R::candidates, &R::even, &R::alike_within, &R::little, &R::findings,
      &R::within, &R::look, &R::united, &R::warnings, &R::hash_lookups);
}

void added_in_0_4_0() {
  using Q = CutRequest;
  has_members<Q, Path, Path, Path, Pairs, OnBadImage, OnExisting, Storage, bool, Path, bool>(
      "CutRequest", &Q::images, &Q::dataset, &Q::recipe, &Q::keys, &Q::on_bad_image,
      &Q::on_existing, &Q::storage, &Q::anonymous, &Q::groups, &Q::survey);
  expect(!Q{}.survey, "by default, a survey chooses no key");
}

void added_in_0_5_0() {
  using K = Event::Kind;
  static_assert(counts_from_zero<K::status, K::result, K::choice, K::note, K::warning, K::left_out,
                                 K::progress, K::error>());
  using P = Event::Progress;
  has_members<P, uint64_t, uint64_t, string, optional<double>, optional<double>, bool>(
      "Event::Progress", &P::done, &P::total, &P::unit, &P::fraction, &P::seconds_left,
      &P::has_ended);
  using E = Event;
  has_members<E, K, string, string, string, string, bool, P, Errc>(
      "Event", &E::kind, &E::text, &E::subject, &E::chosen, &E::reason, &E::is_detail, &E::progress,
      &E::code);
  const Event event;
  expect(event.kind == K::note && !event.is_detail && event.code == Errc::internal &&
             event.progress.total == 0 && !event.progress.fraction && !event.progress.has_ended,
         "the defaults of Event");
  has_function<const char*(K)>(name_of);
  expect(name_of(K::left_out) == string("left_out"), "the name of an event");
  const Listener listener(std::function<void(const Event&)>([](const Event&) {}));
}

void masks_of_0_6_0() {
  static_assert(static_cast<int>(Balance::by_masks) == 3);
  static_assert(std::is_same_v<decltype(kUnlabelled), const std::uint8_t> && kUnlabelled == 255);
  using S = BatchShape;
  has_members<S, int64_t, int64_t, bool>("BatchShape", &S::edge, &S::channels, &S::masks);
  expect(!S{}.masks, "by default, a batch has no masks");
  using B = Batch;
  using Bytes = std::unique_ptr<std::uint8_t[]>;
  has_members<B, int64_t, int64_t, int64_t, int64_t, int, Bytes, vector<uint32_t>, Bytes>(
      "Batch", &B::size, &B::height, &B::width, &B::channels, &B::bits, &B::pixels, &B::classes,
      &B::masks);
  has_method<Dataset, const Texts&() const>(&Dataset::mask_classes);
  has_method<Dataset, Pixels(FragmentId) const>(&Dataset::render_mask);
}

void notices_of_0_6_0() {
  using S = Remedy::Setting;
  using Figures = std::map<string, double>;
  has_members<S, string, string>("Remedy::Setting", &S::option, &S::value);
  has_members<Remedy, string, vector<S>>("Remedy", &Remedy::words, &Remedy::settings);
  static_assert(std::is_convertible_v<string, Notice> &&
                std::is_convertible_v<const char*, Notice>);
  static_assert(std::is_constructible_v<Notice, string, string> &&
                std::is_constructible_v<Notice, string, string, Remedy>);
  static_assert(std::is_same_v<decltype(Notice::kind), string> &&
                std::is_same_v<decltype(Notice::statement), string> &&
                std::is_same_v<decltype(Notice::remedy), Remedy> &&
                std::is_same_v<decltype(Notice::figures), Figures>);
  has_method<Notice, string() const>(&Notice::text);
  has_method<Notice, Notice(const string&) const>(&Notice::after);
  has_method<Notices, string(const Notice&)>(&Notices::add);
  has_method<Notices, void(const Notices&)>(&Notices::add_all);
  has_method<Notices, Notice(const string&) const>(&Notices::of);
  has_method<Notices, const std::map<string, Notice>&() const>(&Notices::by_text);
  has_method<Error, Notice() const>(&Error::notice);

  const Remedy remedy{"give {}", {{"tile", "8"}}};
  const Notice notice("too_small", "it is small", remedy, Figures{{"fitting_tile", 8}});
  expect(notice.remedy == remedy && remedy.settings.at(0) == S{"tile", "8"}, "a remedy");
  Notices notices;
  expect(notices.of(notices.add(notice)) == notice, "a text leads back to its notice");
  expect(Error(Errc::usage, notice).notice() == notice, "an error keeps its notice");
  expect(Error(Errc::usage, string("text")).notice().kind.empty() && Notice().kind.empty(),
         "a plain text has no kind");

  using R = CutResult;
  has_members<R, string, string, uint64_t, uint64_t, uint64_t, uint64_t, vector<SkippedImage>,
              Texts, uint64_t, uint64_t, uint64_t, bool, Notices>(
      "CutResult", &R::id, &R::parent, &R::resumed, &R::known, &R::added, &R::bytes, &R::skipped,
      &R::notes, &R::sources, &R::fragments, &R::left_out, &R::anonymous, &R::notices);
  using E = Event;
  has_members<E, E::Kind, string, string, string, string, bool, E::Progress, Errc, Notice>(
      "Event", &E::kind, &E::text, &E::subject, &E::chosen, &E::reason, &E::is_detail, &E::progress,
      &E::code, &E::notice);
}

void write_images(const Path& folder) {
  std::mt19937 random(1);
  for (int number = 0; number < 8; ++number) {
    Pixels pixels{.width = 32, .height = 32, .channels = 1, .bytes = vector<std::uint8_t>(1024)};
    std::ranges::generate(pixels.bytes, [&] { return static_cast<std::uint8_t>(random()); });
    const Path place = folder / (number % 2 == 0 ? "a" : "b");
    std::filesystem::create_directories(place);
    std::ofstream(place / (std::to_string(number) + ".png")) << encode_png(pixels);
  }
}

void make_dataset(const Path& images, const Path& folder) {
  const CutRequest request{.images = images,
                           .dataset = folder,
                           .keys = {{"tile", "16"}, {"angles", "0"}, {"split", "50/25/25"}}};
  const CutResult made = cut(request);
  expect(made.sources == 8 && plan(request).fragments == made.fragments, "cut() follows plan()");
  expect(exists(report_file_of(folder)) && !exists(key_file_of(folder)), "a report, and no key");
  const AuditReport report = check(folder);
  expect(report.clean() && report.count(FindingKind::file) == 0, "check() finds no leak");
  expect(resplit(folder, {.folds = 2}) != made.id, "resplit() gives a new id");
  expect(undo_resplit(folder) == made.id, "undo_resplit() gives the old id");
}

void read_dataset(const Path& folder) {
  const Texts places{folder.string()};
  Dataset opened(folder);
  opened = Dataset(folder, std::size_t{1} << 20);
  const Dataset dataset(std::move(opened));
  expect(open_dataset(places).counts() == dataset.counts(), "open_dataset() opens a folder");
  expect(open_dataset(places, dataset.id()).kept() == dataset.fragments(), "all is kept");

  const SampleSpec spec = parse_sample(R"({"count": 4, "seed": 1})");
  const vector<FragmentId> ids = dataset.draw(spec);
  const Pixels first = dataset.render(ids.at(0));
  expect(encode_jpeg(first) == encode_jpeg(first, 90), "the default quality is 90");
  const Batch whole = render_batch(dataset, ids);
  expect(std::equal(first.bytes.begin(), first.bytes.end(), whole.pixels.get()),
         "a batch begins with its first fragment");

  BatchReader started(dataset, {.spec = spec});
  started = BatchReader(dataset, {.spec = spec, .size = 3, .threads = 1});
  BatchReader reader(std::move(started));
  reader.wait(std::chrono::milliseconds(1));
  vector<int64_t> sizes;
  while (const auto batch = reader.next()) sizes.push_back(batch->size);
  expect(sizes == vector<int64_t>{3, 1}, "BatchReader reads the sample");

  Fetcher any(places);
  any = Fetcher(places, dataset.id());
  Fetcher fetcher(std::move(any));
  vector<FragmentId> fetched;
  fetcher.fetch({.spec = spec}, [&](const FetchedFragment& one) { fetched.push_back(one.id); });
  expect(fetched == ids && fetcher.notes().empty(), "Fetcher reads the sample");
}

void stop_work(const Path& folder) {
  optional<Errc> code;
  request_stop();
  try {
    check(folder, {.rotations = true});
  } catch (const Error& error) {
    code = error.code();
  }
  withdraw_stop();
  expect(code == Errc::interrupted, "request_stop() ends check()");
}

void small_functions() {
  const Error error(Errc::bad_input, "message");
  expect(name_of(error.code()) == string("bad_input") && exit_status(error.code()) == 3, "errors");
  expect(name_of(FindingKind::group) == string("group"), "the name of a finding");
  expect(name_of(WarningKind::slide_image) == string("slide_image"), "the name of a warning");
  expect(*meaning_of(WarningKind::date) != '\0', "the meaning of a warning");
  const SampleSpec part = sample_of_part({}, 3, 1, 2);
  validate(part);
  expect(part.round == 3 && part.part == 1 && part.parts == 2, "sample_of_part()");
  expect(disjoint(part, {.split = "test"}) && !describe_pool(part).empty(), "pools");
}

}  // namespace

int main() {
  string folder = (std::filesystem::temp_directory_path() / "released-api-XXXXXX").string();
  if (mkdtemp(folder.data()) == nullptr) {
    std::cerr << "cannot create " << folder << "\n";
    return 1;
  }
  int status = 0;
  try {
    members_of_samples();
    members_of_cuts();
    members_of_checks();
    functions();
    methods();
    defaults();
    small_functions();
    added_in_0_3_0();
    added_in_0_4_0();
    added_in_0_5_0();
    masks_of_0_6_0();
    notices_of_0_6_0();
    const Path images = Path(folder) / "images", dataset = Path(folder) / "gels.frag";
    write_images(images);
    make_dataset(images, dataset);
    read_dataset(dataset);
    stop_work(dataset);
  } catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    status = 1;
  }
  std::filesystem::remove_all(folder);
  return status;
}
