// SPDX-License-Identifier: Apache-2.0
//
// The words that plots, captions and Methods use for a study's objects, channels and columns.
#pragma once

#include <map>
#include <string>

#include "libfrag/operations/study_options.h"
#include "trainer/prediction/objects/object_table.h"

namespace frag::trainer::studies {

// The channel whose levels a column has, as "GFP" for "mean_GFP"; empty for a size or a shape.
std::string channel_of_column(const std::string& column);
// Whether that channel is the optical density of a stain in a brightfield image.
bool is_stain(const std::string& channel);

class ObjectNames {
 public:
  ObjectNames() = default;
  // Errc::usage if the options name a channel that `columns` lack.
  ObjectNames(const StudyOptions& options, const ObjectColumns& columns);

  // Returns the word for the objects, in the plural, such as "nuclei".
  const std::string& objects() const { return objects_; }
  std::string channel(const std::string& name) const;
  // Returns a column's quantity in words: "GFP intensity" for "mean_GFP", "area" for "area_um2".
  std::string quantity(const std::string& column) const;
  // Returns a column's unit, as "µm²" for "area_um2"; empty for levels and ratios.
  static std::string unit(const std::string& column);

 private:
  std::string objects_ = "objects";
  std::map<std::string, std::string> channels_{{"dab", "DAB"}};
};

}  // namespace frag::trainer::studies
