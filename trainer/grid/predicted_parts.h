// SPDX-License-Identifier: Apache-2.0
//
// Computes the parcels of a prediction on a grid: the owner's and the workers' side. The owner
// recomputes a little of each part, and takes nothing from a worker whose answer differs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "trainer/grid/shared_work.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// Collects parcels into jobs for a grid. The caller must compute any that get no answer. Errors as
// Grid. One thread at a time.
class GridParcels {
 public:
  struct Task {
    std::string key;  // identifies model, images and options, so that a job is found again
    Precision precision = Precision::full;
    Json common = Json::object();                    // what else a worker needs for the ParcelModel
    std::vector<std::filesystem::path> originals{};  // the images' origins, for withdrawals
    std::function<void()> before_sending = [] {};    // may throw; runs on another thread
  };

  // `grid` and `model` must outlive this object.
  GridParcels(Grid& grid, ParcelModel& model, const ModelCard& card, Task task);

  // Receives the answer for one parcel. It may be called on any thread.
  using Take = std::function<void(const ComputedPart& answer)>;
  // Queues a parcel with a unique `key` and its image's withdrawal `marks`. Flushes a full job.
  void add(const std::string& key, Parcel parcel, const std::string& marks, Take take);
  // Runs a job for all queued parcels, and passes each answer to its `take`.
  void flush();

 private:
  struct Waiting {
    Image pixels;
    Take take;  // empty once the parcel has its answer
  };
  // The parcels of one job.
  struct Load {
    std::vector<WorkPiece> pieces;
    std::vector<Waiting> waiting;                // one per piece
    std::map<std::string, std::size_t> numbers;  // the index of each piece, by its name
    Marks marks;
    std::uint64_t bytes = 0, order_bytes = 0;
  };

  std::unique_ptr<const DatasetFolder> write_copy(const std::filesystem::path& folder) const;
  std::map<std::size_t, ComputedPart> answers_in(const ComputedPart& part) const;
  std::string check(const ComputedPart& part);
  void compute_here(std::span<const std::size_t> numbers);

  Grid& grid_;
  ParcelModel& model_;
  const Task task_;
  const std::uint64_t most_bytes_;  // the limit on one job's pixels and results
  GridWork work_;
  Load load_;
  bool has_rejoined_ = false;
};

ComputedPart compute_parcels(ParcelModel& model, const PartInput& input);

}  // namespace frag::trainer
