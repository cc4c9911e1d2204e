// SPDX-License-Identifier: Apache-2.0
//
// Separates, measures and counts the objects in a prediction's maps, and writes the table with a
// row for each. Only measure() may be called on other threads than the run's.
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
  // `card` and `options` must outlive it. Errc::usage for an invalid option.
  ObjectOutput(const ModelCard& card, const PredictOptions& options, Separated separated);

  const Separated& separated() const { return separated_; }

  // Separates the map's objects if that is wanted and not done, and returns their table; empty if
  // no output needs it. `outcome` gets the remarks, and what add() will read.
  ObjectTable measure(const Picture& picture, PixelMap& map, ImageOutcome& outcome) const;
  // Totals an image's objects and sets its `counts`. Call it for all images in order, also resumed.
  void add(ImageOutcome& outcome);
  void finish();

  // These append the counts of the separated classes to a CSV line or JSON row, and for several
  // classes their shares of the objects. `counts` has all classes, or none if they are withheld.
  std::string header_with_counts(std::string line) const;
  std::string line_with_counts(std::string line, const std::vector<std::uint64_t>& counts) const;
  Json json_with_counts(Json row, const std::vector<std::uint64_t>& counts) const;
  // Returns the end of the run's summary, as " of the area; 1,204 objects"; empty without counts.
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
  std::vector<std::size_t> counted_;  // the numbers of the classes that are separated
  std::vector<std::uint64_t> all_;
  std::optional<TableOutput> file_;
  // The columns depend on all images' tables, so these wait in a temporary file until finish().
  std::vector<TableOfImage> tables_;
  std::optional<TemporaryFolder> scratch_;
  std::optional<FileWriter> spool_;
};

// Appends `cell` to a CSV line, before its line break, so that released columns keep their places.
std::string with_cell(std::string line, const std::string& cell);

}  // namespace frag::trainer
