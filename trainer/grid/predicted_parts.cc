// SPDX-License-Identifier: Apache-2.0
//
// A part is a list of the entries of parcels, each with a "name". The blobs of its result are those
// of their answers, as NAME.BLOB.
#include "trainer/grid/predicted_parts.h"

#include <algorithm>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/image/encode_tiff.h"
#include "libfrag/ingest/cut/store_writer.h"
#include "trainer/data/feature_entries.h"
#include "trainer/grid/part_sizes.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

// These keep a job's description below the aggregator's limit, and its answers within the memory.
constexpr std::uint64_t kMostBytesOfOrders = 800'000, kMostBytesOfLoad = std::uint64_t{1} << 30;
// A job is removed only after the next one has arrived.
constexpr std::uint64_t kLoadsInQuota = 4;

Image parcel_in(const SourceStore& store, const Json& entry) {
  return pixels_of_parcel(entry, store.decode_source(source_of_parcel(entry, store.catalog())));
}

}  // namespace

// The dataset of one job. Its pixels are not compressed, since the owner would be slower at that
// than a network is at sending them.
class GridParcels::Load {
 public:
  Load() {
    make_folders(path_ / "store");
    tables_.decoder = Decoder::v3;
    tables_.recipe.fit = Fit::whole;
    tables_.recipe.angles = "0";
    tables_.angles = tables_.recipe.make_angles();
    tables_.classes = {"parcel"};
    tables_.anonymous = true;
  }

  // Returns its entry.
  Json add(const Parcel& parcel, const std::string& name, const std::string& marks) {
    const Image stored = stored_parcel(parcel.pixels);
    const std::string packed = stored.packed();
    const std::string file =
        encode_tiff({stored.width(), stored.height(), 1, 8, {packed.begin(), packed.end()}});
    Source row;
    row.name = row.group = name;
    row.split = "test";
    row.width = stored.width();
    row.height = stored.height();
    row.pixels = pixel_digest(stored);
    row.fragments = 1;
    row.file.bytes = file.size();
    row.file.sha256 = sha256_hex(file);
    store_.add(file, ".tif", row.file);
    Json entry = entry_of_parcel(parcel, static_cast<std::uint32_t>(tables_.sources.size()));
    entry["name"] = name;
    tables_.sources.push_back(row);
    std::ranges::move(split_text(marks, ' '), std::inserter(marks_, marks_.end()));
    bytes_ += file.size() + parcel.result_bytes;
    order_bytes_ += entry.dump().size() + 1;
    return entry;
  }

  bool is_full(std::uint64_t most) const {
    return bytes_ >= most || order_bytes_ >= kMostBytesOfOrders;
  }

  GridData finish(const std::vector<std::filesystem::path>& originals) {
    store_.finish();
    tables_.labels->seal();
    write_metadata(path_, tables_);
    return {std::make_unique<const DatasetFolder>(path_), originals, marks_};
  }

 private:
  const PrivateFolder folder_;
  const std::filesystem::path path_ = folder_.path() / kFolderOfCopy;
  Tables tables_;
  StoreWriter store_{path_, {}, [this](const Shard& shard) { tables_.shards.push_back(shard); }};
  Marks marks_;
  std::uint64_t bytes_ = 0, order_bytes_ = 0;
};

GridParcels::GridParcels(Grid& grid, ParcelModel& model, const ModelCard& card, Task task)
    : grid_(grid),
      model_(model),
      task_(std::move(task)),
      most_bytes_(std::min(kMostBytesOfLoad, grid.quota() / kLoadsInQuota)),
      work_{.name = "classify " + sha256_hex(task_.key).substr(0, 12),
            .compute = {kPredictedParts, task_.common},
            .weights = without_seen_images(model.weights()),
            .model = card.model,
            .module_sha256 = card.module_sha256,
            .calls = model.calls()} {
  work_.compute.common["precision"] = static_cast<int>(task_.precision);
  grid_.expect_prediction(!work_.calls.is_null());
}

GridParcels::~GridParcels() = default;

void GridParcels::add(const std::string& key, const Parcel& parcel, const std::string& marks,
                      Take take) {
  const std::string name = xxh3_128_hex(key + parcel.order.dump());
  if (waiting_.contains(name)) return;  // a file that was named twice
  if (!load_) load_ = std::make_unique<Load>();
  waiting_[name] = {load_->add(parcel, name, marks), parcel.seconds, parcel.result_bytes,
                    std::move(take)};
  if (load_->is_full(most_bytes_)) flush();
}

void GridParcels::divide() {
  constexpr std::uint64_t kBytesOfHead = 4096, kBytesOfNames = 1024;
  std::vector<double> seconds;
  seconds.reserve(waiting_.size());
  for (const auto& [name, one] : waiting_) seconds.push_back(one.seconds);
  rounds::Computation& compute = work_.compute;
  compute.parts.clear();
  compute.result_bytes = 0;
  auto next = waiting_.begin();
  std::size_t count = 0;
  for (const std::size_t end : ends_of_parts(seconds, grid_.workers())) {
    Json& part = compute.parts.emplace_back(Json::array());
    std::uint64_t bytes = kBytesOfHead;
    for (; count < end; ++count, ++next) {
      part.push_back(next->second.entry);
      bytes += kBytesOfNames + next->second.result_bytes;
    }
    compute.result_bytes = std::max(compute.result_bytes, bytes);
  }
  work_.seconds_of_part = std::max(kSecondsOfPart, std::ranges::max(seconds));
}

// The job of a stopped command may have others too.
std::map<std::string, ComputedPart> GridParcels::answers_in(const ComputedPart& part) const {
  std::map<std::string, ComputedPart> answers;
  for (const auto& [name, bytes] : part.blobs) {
    const std::size_t dot = name.find('.');
    if (waiting_.contains(name.substr(0, dot)))
      answers[name.substr(0, dot)].blobs[name.substr(dot + 1)] = bytes;
  }
  return answers;
}

// The digest of the answers chooses the place, so that no fault can stay clear of it.
std::string GridParcels::check(const ComputedPart& part, const GridData& data) {
  const std::map<std::string, ComputedPart> answers = answers_in(part);
  if (answers.empty()) return {};
  try {
    for (const auto& [name, answer] : answers)
      model_.require_whole(waiting_.at(name).entry, answer);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return error.what();
  }
  Xxh3 digest;
  for (const auto& [name, bytes] : part.blobs) digest.update(bytes);
  const std::uint64_t choice = sha256_word(digest.hex());
  const auto& [name, answer] =
      *std::next(answers.begin(), static_cast<std::ptrdiff_t>(choice % answers.size()));
  const Json& entry = waiting_.at(name).entry;
  return model_.fault_of(entry, parcel_in(data.store(), entry), answer, choice / answers.size());
}

// The parts of a faulty worker go to the others.
void GridParcels::flush() {
  constexpr int kMostAttempts = 3;
  if (!load_) return;
  const std::unique_ptr<Load> load = std::move(load_);
  const GridData data = load->finish(task_.originals);
  const auto take = [this](const ComputedPart& part) {
    for (const auto& [name, answer] : answers_in(part))
      waiting_.extract(name).mapped().take(answer);
  };
  const PartTaker taker{take, [&](const ComputedPart& part) { return check(part, data); },
                        name_of(task_.precision)};
  grid_.rejoin(work_.name, taker);
  for (int attempt = 0; attempt < kMostAttempts && !waiting_.empty(); ++attempt) {
    divide();
    task_.before_sending();
    if (!grid_.compute(data, work_, taker)) break;
  }
  waiting_.clear();
}

ComputedPart compute_parcels(ParcelModel& model, const PartInput& input) {
  if (!input.part.is_array() || input.part.empty()) refuse_entry();
  const SourceStore& store = input.access->store();
  std::vector<ComputedPart> answers(input.part.size());
  const auto answer = [&, caller = std::this_thread::get_id()](std::size_t i) {
    answers[i] = model.answer(input.part[i], parcel_in(store, input.part[i]));
    if (std::this_thread::get_id() == caller) input.check();
  };
  call_each(answers.size(), model.is_shared(), answer);
  ComputedPart result;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::string stem = json_get<std::string>(input.part[i], "name", "a parcel") + ".";
    for (auto& [name, bytes] : answers[i].blobs) result.blobs[stem + name] = std::move(bytes);
    result.fragments += answers[i].fragments;
  }
  return result;
}

}  // namespace frag::trainer
