// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/length_unit.h"

#include <algorithm>
#include <iterator>

namespace frag {
namespace {

struct UnitRow {
  std::string_view name;
  double micrometres;
};
// The names of OME's UnitsLength that suit images, and what ImageJ and people write.
constexpr UnitRow kLengthUnits[] = {
    {"pm", 1e-6},
    {"picometer", 1e-6},
    {"\xc3\x85", 1e-4},      // Å
    {"\xe2\x84\xab", 1e-4},  // the angstrom sign, which looks like it
    {"\xc5", 1e-4},          // in Latin-1
    {"\\u00C5", 1e-4},       // as ImageJ escapes it
    {"angstrom", 1e-4},
    {"nm", 1e-3},
    {"nanometer", 1e-3},
    {"nanometre", 1e-3},
    {"\xc2\xb5m", 1},  // the micro sign
    {"\xce\xbcm", 1},  // the Greek letter, which looks like it
    {"\xb5m", 1},
    {"\\u00B5m", 1},
    {"um", 1},
    {"micron", 1},
    {"microns", 1},
    {"micrometer", 1},
    {"micrometre", 1},
    {"mm", 1e3},
    {"millimeter", 1e3},
    {"millimetre", 1e3},
    {"cm", 1e4},
    {"centimeter", 1e4},
    {"m", 1e6},
    {"in", 25400},
    {"inch", 25400},
    {"thou", 25.4},
};

}  // namespace

double micrometres_in(std::string_view unit) {
  const auto* row = std::find_if(std::begin(kLengthUnits), std::end(kLengthUnits),
                                 [unit](const UnitRow& one) { return one.name == unit; });
  return row == std::end(kLengthUnits) ? 0 : row->micrometres;
}

}  // namespace frag
