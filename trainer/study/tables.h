// SPDX-License-Identifier: Apache-2.0
//
// The figures of a study for programs and spreadsheets. Pure functions.
#pragma once

#include <vector>

#include "libfrag/report/workbook.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Returns the tables conditions, differences, specimens, images and measures, as lists of rows.
Json tables_of_study(const Study& study);

// Returns each factor's title and its levels in their order.
Json factors_of_study(const Study& study);

// Returns two tables in long format, as for R: a row per specimen and measure, and one per image.
std::vector<CsvSheet> long_sheets_of_study(const Study& study);

// Converts tables_of_study() to CSV, with a column per measure for lists. Omits empty tables.
std::vector<CsvSheet> sheets_of_study(const Json& tables);

}  // namespace frag::trainer::studies
