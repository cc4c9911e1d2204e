// SPDX-License-Identifier: Apache-2.0
//
// What a prediction of maps does about objects: it separates, measures and counts them, and writes
// the table with a row for each. Only measure() may be called on other threads than the run's.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/report/table_output.h"
#include "trainer/prediction/objects/object_table.h"
#include "trainer/prediction/objects/separation.h"
#include "trainer/prediction/outcome.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

class ObjectOutput {
 public:
  // The first two must outlive it. Errc::usage for an invalid option.
  ObjectOutput(const ModelCard& card, const PredictOptions& options, Separated separated);

  const Separated& separated() const { return separated_; }

  // Gives the map its objects, unless it has them. The table is empty if no output needs it.
  // `outcome` gets what add() will read, and the remarks.
  ObjectTable measure(const Picture& picture, PixelMap& map, ImageOutcome& outcome) const;
  // In the order of the images, for those of an earlier run too. Sets the counts of the prediction.
  void add(ImageOutcome& outcome);
  void finish();

  // These add the counts of the separated classes, and if these are several, their shares of the
  // objects. `counts` has all classes, or none if they are withheld.
  std::string header_with_counts(std::string line) const;
  std::string line_with_counts(std::string line, const std::vector<std::uint64_t>& counts) const;
  Json json_with_counts(Json row, const std::vector<std::uint64_t>& counts) const;
  // As "; 1,204 objects of nucleus", for all images.
  std::string summary() const;

 private:
  struct TableOfImage {
    std::string name, group;
    std::uint64_t offset, bytes;  // in the spool
    Footprint place;
  };

  std::vector<double> shares_of(const std::vector<std::uint64_t>& counts) const;
  void remark_on_lost(const PixelMap& map, std::vector<PictureRemark>& remarks) const;

  const ModelCard& card_;
  const PredictOptions& options_;
  const Separated separated_;
  std::vector<std::size_t> counted_;  // the numbers of its classes
  std::vector<std::uint64_t> all_;
  std::optional<TableOutput> file_;
  // Only all tables together tell the columns, so they wait in a temporary file.
  std::vector<TableOfImage> tables_;
  std::optional<TemporaryFolder> scratch_;
  std::optional<FileWriter> spool_;
};

// For a column that follows the released ones.
std::string with_cell(std::string line, const std::string& cell);

}  // namespace frag::trainer
