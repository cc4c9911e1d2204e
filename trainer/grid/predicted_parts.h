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

#include "trainer/grid/grid.h"
#include "trainer/model/parts/image_parts.h"

namespace frag::trainer {

// What the grid fails to deliver is left to the caller. Errors as Grid. One thread at a time.
class GridParcels {
 public:
  struct Task {
    std::string key;  // of the model, the images and the options, so that a job is found again
    Precision precision = Precision::full;
    Json common = Json::object();                    // what else a worker needs for the ParcelModel
    std::vector<std::filesystem::path> originals{};  // as in GridData
    std::function<void()> before_sending = [] {};
  };

  // The grid and the model must outlive it.
  GridParcels(Grid& grid, ParcelModel& model, const ModelCard& card, Task task);
  ~GridParcels();
  GridParcels(const GridParcels&) = delete;
  GridParcels& operator=(const GridParcels&) = delete;

  // Whenever there are enough for a job, it waits for their answers. `key` is unique, and `marks`
  // are those of its image.
  using Take = std::function<void(const ComputedPart& answer)>;
  void add(const std::string& key, const Parcel& parcel, const std::string& marks, Take take);
  // Waits for all that were added.
  void flush();

 private:
  struct Waiting {
    Json entry;
    double seconds = 0;
    std::uint64_t result_bytes = 0;
    Take take;
  };
  class Load;

  void divide();
  std::map<std::string, ComputedPart> answers_in(const ComputedPart& part) const;
  std::string check(const ComputedPart& part, const GridData& data);

  Grid& grid_;
  ParcelModel& model_;
  const Task task_;
  const std::uint64_t most_bytes_;  // of a job
  GridWork work_;
  std::unique_ptr<Load> load_;
  std::map<std::string, Waiting> waiting_;  // by name
};

ComputedPart compute_parcels(ParcelModel& model, const PartInput& input);

}  // namespace frag::trainer
