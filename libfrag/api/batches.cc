// SPDX-License-Identifier: Apache-2.0
#include "frag/batches.h"

#include <oneapi/tbb/task_arena.h>
#include <sys/mman.h>

#include <algorithm>
#include <condition_variable>
#include <cstring>
#include <deque>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "libfrag/api/dataset_impl.h"
#include "libfrag/base/error.h"
#include "libfrag/base/processors.h"
#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/dataset/sampling/rank_share.h"
#include "libfrag/export/fragment_stream.h"

namespace frag {
namespace {

constexpr std::size_t kQueueBytes = std::size_t{256} << 20;

std::size_t pixels_in(const Batch& batch) {
  return static_cast<std::size_t>(batch.size * batch.height * batch.width);
}

// The memory of a batch is usually fresh, and its small pages would each cost a fault.
std::unique_ptr<std::uint8_t[]> room_for(std::size_t bytes) {
  constexpr std::size_t kHugePage = std::size_t{2} << 20;
  auto room = std::make_unique_for_overwrite<std::uint8_t[]>(bytes);
  void* start = room.get();
  if (std::align(kHugePage, kHugePage, start, bytes) != nullptr)
    ::madvise(start, bytes - bytes % kHugePage, MADV_HUGEPAGE);
  return room;
}

// Of its images and, once it has them, its masks.
std::size_t bytes_of(const Batch& batch) {
  return pixels_in(batch) *
             static_cast<std::size_t>(batch.channels * batch.bits / 8 + (batch.masks ? 1 : 0)) +
         batch.objects.size() * sizeof(std::int32_t);
}

// Brings fragments of one dataset into one shape.
class Shaper {
 public:
  Shaper(DatasetAccess::Impl& dataset, const BatchShape& shape)
      : dataset_(dataset),
        natural_(natural_shape(dataset.catalog(), shape.edge)),
        masks_(shape.masks),
        objects_(shape.objects) {
    if (objects_) dataset.catalog().require_objects();
    if (masks_) dataset.catalog().require_masks();
    const bool converts = shape.channels != 0 && shape.channels != natural_.channels;
    if (converts && shape.channels != 1 && shape.channels != 3)
      throw Error(Errc::usage, "channels " + std::to_string(shape.channels) +
                                   " is not possible; use 1 (grey) or 3 (RGB)");
    if (shape.edge < 0 || shape.edge > kMostEdge)
      throw Error(Errc::usage, "size " + std::to_string(shape.edge) +
                                   " is out of range; use 1 to " + std::to_string(kMostEdge) +
                                   " pixels, or 0 to keep the size");
    if (!converts) return;
    natural_.channels = shape.channels;
    natural_.bits = 8;
  }

  // Makes room in the batch for `size` fragments like this one.
  void allocate(Batch& batch, std::size_t size, const Image& fragment) const {
    batch.size = static_cast<std::int64_t>(size);
    batch.height = resizes() ? natural_.edge : fragment.height();
    batch.width = resizes() ? natural_.edge : fragment.width();
    batch.channels = natural_.channels;
    batch.bits = natural_.bits;
    batch.pixels = room_for(bytes_of(batch));
    if (masks_) batch.masks = room_for(pixels_in(batch));
    if (objects_) batch.objects.resize(pixels_in(batch));
    batch.classes.resize(size);
  }

  // Writes fragment `id`, which has these pixels, as number `index` of the batch.
  void put(FragmentId id, const Image& fragment, Batch& batch, std::size_t index) const {
    const std::optional<std::uint32_t> number = dataset_.catalog().class_of(id);
    if (!number) throw Error(Errc::not_found, "fragment " + std::to_string(id) + " has no class");
    batch.classes[index] = *number;
    const auto place = [&](const Image& image, std::uint8_t* all) {
      copy(image, batch, index, all);
    };
    if (resizes()) {
      place(in_shape(fragment, natural_), batch.pixels.get());
    } else if (fragment.channels() == natural_.channels && fragment.bits() == natural_.bits) {
      place(fragment, batch.pixels.get());
    } else {
      place(in_samples(fragment, natural_), batch.pixels.get());
    }
    if (!masks_ && !objects_) return;
    const Image mask = resized(dataset_.masks.render(id));
    if (masks_) place(mask, batch.masks.get());
    if (objects_)
      put_objects(id, mask, batch.objects.data() + index * pixels_in(batch) / batch.size);
  }

 private:
  static constexpr std::int64_t kMostEdge = 8192;

  bool resizes() const { return natural_.edge > 0; }
  Image resized(Image labels) const {
    return resizes() ? resize_labels(labels, natural_.edge, natural_.edge) : std::move(labels);
  }

  void put_objects(FragmentId id, const Image& mask, std::int32_t* out) const {
    std::array<Image, 4> bytes = dataset_.masks.render_objects(id);
    for (Image& plane : bytes) plane = resized(std::move(plane));
    for (std::int64_t y = 0; y < mask.height(); ++y) {
      for (std::int64_t x = 0; x < mask.width(); ++x) {
        std::uint32_t number = 0;
        for (std::size_t i = bytes.size(); i-- > 0;) number = number << 8 | bytes[i].row(y)[x];
        *out++ = mask.row(y)[x] == kUnlabelled ? -1 : static_cast<std::int32_t>(number);
      }
    }
  }

  static void copy(const Image& pixels, const Batch& batch, std::size_t index, std::uint8_t* all) {
    if (pixels.width() != batch.width || pixels.height() != batch.height) {
      throw Error(Errc::bad_input, "fragments of " + std::to_string(batch.width) + "x" +
                                       std::to_string(batch.height) + " and " +
                                       std::to_string(pixels.width()) + "x" +
                                       std::to_string(pixels.height()) +
                                       " pixels do not fit into one array; give a size");
    }
    const std::int64_t row = pixels.width() * pixels.pixel_bytes();
    std::uint8_t* out = all + index * static_cast<std::size_t>(row * batch.height);
    for (std::int64_t y = 0; y < batch.height; ++y)
      std::memcpy(out + y * row, pixels.row(y), static_cast<std::size_t>(row));
  }

  DatasetAccess::Impl& dataset_;
  InputShape natural_;  // edge 0: fragments keep their size
  bool masks_, objects_;
};

SampleList share_of(const DatasetAccess::Impl& dataset, const SampleSpec& spec, std::uint64_t rank,
                    std::uint64_t ranks) {
  if (rank >= ranks) {
    throw Error(Errc::usage, "rank " + std::to_string(rank) +
                                 " is not below the number of ranks, " + std::to_string(ranks));
  }
  SampleList list = dataset.sampler.draw(spec);
  if (ranks == 1) return list;
  const std::vector<std::uint32_t> classes =
      spec.balance == Balance::by_masks ? turns_in(list) : classes_in(dataset.catalog(), list);
  return list.at_positions(positions_of_rank(classes, rank, ranks));
}

// Thrown into the stream when its batches are no longer wanted.
struct Closed {};

}  // namespace

std::vector<FragmentId> draw_share(const Dataset& dataset, const SampleSpec& spec,
                                   std::uint64_t rank, std::uint64_t ranks) {
  const SampleList share = share_of(*DatasetAccess::impl_of(dataset), spec, rank, ranks);
  std::vector<FragmentId> ids(share.size());
  for (std::uint64_t i = 0; i < share.size(); ++i) ids[i] = share.at(i);
  return ids;
}

Batch render_batch(const Dataset& dataset, const std::vector<FragmentId>& ids,
                   const BatchShape& shape) {
  const auto impl = DatasetAccess::impl_of(dataset);
  const Shaper shaper(*impl, shape);
  Batch batch;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const Image fragment = impl->renderer.render(ids[i]);
    if (i == 0) shaper.allocate(batch, ids.size(), fragment);
    shaper.put(ids[i], fragment, batch, i);
  }
  return batch;
}

// Writes fragments straight into their batches, and queues each batch once it is complete.
struct BatchReader::Impl : StreamSlots {
  Impl(const Dataset& dataset, const BatchRequest& request)
      : request_(request),
        dataset_(DatasetAccess::impl_of(dataset)),
        shaper_(*dataset_, request.shape),
        list_(share_of(*dataset_, request.spec, request.rank, request.ranks)),
        thread_([this] { work(); }) {}

  ~Impl() override {
    {
      const std::lock_guard lock(mutex_);
      closed_ = true;
    }
    changed_.notify_all();
    thread_.join();
  }

  std::optional<Batch> next() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return ready(); });
    if (queue_.empty()) {
      if (failure_) std::rethrow_exception(failure_);
      return std::nullopt;
    }
    Batch batch = std::move(queue_.front());
    queue_.pop_front();
    queued_bytes_ -= bytes_of(batch);
    lock.unlock();
    changed_.notify_all();
    return batch;
  }

  bool wait(std::chrono::milliseconds limit) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, limit, [this] { return ready(); });
  }

 private:
  bool ready() const { return !queue_.empty() || ended_; }

  void work() {
    std::exception_ptr failure;
    try {
      const PackOrder order(dataset_->catalog(), list_, request_.first, request_.step);
      size_ = order.size();
      oneapi::tbb::task_arena arena(request_.threads > 0 ? request_.threads : usable_processors());
      arena.execute([&] {
        stream_slots(dataset_->renderer, order, 0, reading_memory(order, dataset_->renderer),
                     *this);
      });
    } catch (const Closed&) {
    } catch (...) {
      failure = std::current_exception();
    }
    const std::lock_guard lock(mutex_);
    failure_ = failure;
    ended_ = true;
    changed_.notify_all();
  }

  void begin(std::size_t /*batch*/, std::size_t /*slots*/) override {}

  std::uint64_t make(std::size_t /*batch*/, std::size_t /*slot*/, const StreamPlace& at,
                     const Image& fragment) override {
    const auto index = static_cast<std::size_t>(at.position % request_.size);
    Batch& batch = batch_at(at.position, fragment);
    shaper_.put(at.id, fragment, batch, index);
    return bytes_of(batch) / static_cast<std::size_t>(batch.size);
  }

  bool make_of_damaged(std::size_t, std::size_t, const StreamPlace&, const Error&) override {
    return false;
  }
  std::optional<TileView> view(const StreamPlace&) override { return std::nullopt; }
  bool has_views() const override { return false; }
  void write(std::size_t, std::size_t) override {}

  // All fragments before position `done` are rendered.
  void checkpoint(std::uint64_t done) override {
    std::unique_lock lock(mutex_);
    while (!open_.empty() && end_of(open_.begin()->first) <= done) {
      changed_.wait(lock, [this] { return closed_ || queued_bytes_ < kQueueBytes; });
      if (closed_) throw Closed{};
      queued_bytes_ += bytes_of(open_.begin()->second);
      queue_.push_back(std::move(open_.extract(open_.begin()).mapped()));
      changed_.notify_all();
    }
  }

  std::uint64_t end_of(std::uint64_t number) const {
    return std::min(size_, (number + 1) * request_.size);
  }

  // The batch of this position. References stay valid while other batches come and go.
  Batch& batch_at(std::uint64_t position, const Image& fragment) {
    const std::uint64_t number = position / request_.size;
    const std::lock_guard lock(mutex_);
    if (closed_) throw Closed{};
    Batch& batch = open_[number];
    if (batch.size == 0)
      shaper_.allocate(batch, static_cast<std::size_t>(end_of(number) - number * request_.size),
                       fragment);
    return batch;
  }

  const BatchRequest request_;
  const std::shared_ptr<DatasetAccess::Impl> dataset_;
  const Shaper shaper_;
  const SampleList list_;
  std::uint64_t size_ = 0;  // of the share

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::map<std::uint64_t, Batch> open_;  // being rendered, by number
  std::deque<Batch> queue_;
  std::size_t queued_bytes_ = 0;
  std::exception_ptr failure_;
  bool ended_ = false;   // the stream
  bool closed_ = false;  // by the reader's owner

  std::thread thread_;  // last, because it uses all others
};

BatchReader::BatchReader(const Dataset& dataset, const BatchRequest& request) {
  if (request.step == 0 || request.size == 0)
    throw Error(Errc::usage, "a batch and a step have at least 1 fragment");
  impl_ = std::make_unique<Impl>(dataset, request);
}
BatchReader::~BatchReader() = default;
BatchReader::BatchReader(BatchReader&&) noexcept = default;
BatchReader& BatchReader::operator=(BatchReader&&) noexcept = default;

std::optional<Batch> BatchReader::next() {
  return impl_->next();
}

bool BatchReader::wait(std::chrono::milliseconds limit) {
  return impl_->wait(limit);
}

}  // namespace frag
