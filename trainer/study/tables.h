// SPDX-License-Identifier: Apache-2.0
//
// The figures of a study for programs and spreadsheets. Pure functions.
#pragma once

#include <vector>

#include "libfrag/report/workbook.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Its tables by name, each as a list of rows.
Json tables_of_study(const Study& study);

// The levels of each factor, in their order.
Json factors_of_study(const Study& study);

// For R and its like: a row per specimen and measure, and the same per image.
std::vector<CsvSheet> long_sheets_of_study(const Study& study);

// The tables as CSV, where a list has a column for each measure. Empty tables are left out.
std::vector<CsvSheet> sheets_of_study(const Json& tables);

}  // namespace frag::trainer::studies
