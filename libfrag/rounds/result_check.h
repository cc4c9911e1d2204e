// SPDX-License-Identifier: Apache-2.0
//
// Checks once, before a result counts, whether it may. Reads the file and changes nothing; any
// thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libfrag/rounds/messages.h"
#include "libfrag/weights/safetensors.h"

namespace frag::rounds {

struct ResultCheck {
  std::string fault;    // why the result cannot count; the other members are valid only if empty
  double norm = 0;      // L2 norm over the changes of all parameters
  ResultReport report;  // from the worker; zeros if the file has none
};

// The largest allowed header of a result, in bytes: twice that of the weights, plus 64 KiB for the
// report.
std::uint64_t header_limit(const TensorLayout& base);

// Reads the result once, using 512 KiB of memory plus the header. Faults are: a malformed file, a
// header longer than header_limit(), tensors that do not fit weights with the layout `base` (see
// result_reader.h), indices out of order or out of range, numbers that are not finite, and an
// invalid report. Errc::not_found or Errc::io if the file cannot be read.
//
// The norm has the same bits on every machine. Squares are summed in double. Each tensor has eight
// sums (element i goes to sum i mod 8), which are then added from sum 0 on. Tensors are taken in
// the order of the base, with the sparse ones last.
ResultCheck check_result(const std::filesystem::path& path, const TensorLayout& base);

// What the result of a task must fit. The coordinator decides this before the result's bytes are
// read.
struct Admission {
  std::string task;
  // The version whose layout it must have: the job's first, whose file is always kept.
  std::int64_t base = 0;
  double norm_limit = 0;        // 0: no limit
  std::uint64_t fragments = 0;  // number that the worker was asked for; 0: all there are
  std::string start = {};       // digest of the weights that the task begins with; empty: any
  std::string dataset = {};     // id of the job's dataset; empty: any
  // For ChangeMeter: the factor, 0 if tensors are not measured, and the version to measure from.
  double tensor_factor = 0;
  std::int64_t measured_from = 0;
  std::uint64_t computed_bytes = 0;  // Computation::result_bytes; 0: the result is one of training
};

// As above, but a computed result may have any tensors. Also a fault: a report that names another
// task, other weights, another dataset or more fragments than were asked for, and a norm above the
// limit.
ResultCheck check_result(const std::filesystem::path& path, const TensorLayout& base,
                         const Admission& admission);

}  // namespace frag::rounds
