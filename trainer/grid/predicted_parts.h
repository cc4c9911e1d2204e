// SPDX-License-Identifier: Apache-2.0
//
// The parcels of a prediction as parts of jobs, for their owner and for workers. The owner computes
// a little of each part again, and takes nothing from a worker whose answer differs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "trainer/grid/shared_work.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {

// What the grid fails to deliver is left to the caller. Errors as Grid. One thread at a time.
class GridParcels {
 public:
  struct Task {
    std::string key;  // of the model, the images and the options, so that a job is found again
    Precision precision = Precision::full;
    Json common = Json::object();                    // what else a worker needs for the ParcelModel
    std::vector<std::filesystem::path> originals{};  // as in GridData
    std::function<void()> before_sending = [] {};    // on another thread
  };

  // The grid and the model must outlive it.
  GridParcels(Grid& grid, ParcelModel& model, const ModelCard& card, Task task);

  // Whenever there are enough for a job, it gets their answers. `key` is unique, and `marks` are
  // those of its image. `take` may be called on any thread.
  using Take = std::function<void(const ComputedPart& answer)>;
  void add(const std::string& key, Parcel parcel, const std::string& marks, Take take);
  // Gets the answers of all that were added.
  void flush();

 private:
  struct Waiting {
    Image pixels;
    Take take;  // empty once it has its answer
  };
  // The parcels of one job.
  struct Load {
    std::vector<WorkPiece> pieces;
    std::vector<Waiting> waiting;                // for each of them
    std::map<std::string, std::size_t> numbers;  // by name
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
  const std::uint64_t most_bytes_;  // of a job
  GridWork work_;
  Load load_;
  bool has_rejoined_ = false;
};

ComputedPart compute_parcels(ParcelModel& model, const PartInput& input);

}  // namespace frag::trainer
