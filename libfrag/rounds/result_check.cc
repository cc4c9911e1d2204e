// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/result_check.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/result_reader.h"
#include "libfrag/rounds/tensor_changes.h"
#include "libfrag/rounds/ternary.h"
#include "libfrag/weights/few_bits.h"
#include "libfrag/weights/half.h"
#include "libfrag/weights/model_weights.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {
namespace {

// A multiple of kLanes, so that an element's lane is its number modulo kLanes.
constexpr std::size_t kElementsAtOnce = std::size_t{1} << 16;
constexpr std::size_t kLanes = 8;
constexpr std::uint64_t kHeaderSlack = std::uint64_t{64} << 10;

constexpr const char* kDiverged =
    ": training diverged; submit the job with a lower learning_rate in [local]";

// Names the cause if the report cannot be valid because the loss has grown without end.
std::string loss_fault(const Json& report) {
  constexpr double kLargestLoss = 1e12;
  if (!report.is_object() || !report.contains("loss") || !report["loss"].is_number()) return {};
  const auto loss = report["loss"].get<double>();
  if (std::abs(loss) <= kLargestLoss) return {};
  return "the loss is " + size_text(loss) + kDiverged;
}

class SquareSum {
 public:
  void add(std::span<const float> numbers) {
    const std::size_t whole = numbers.size() - numbers.size() % kLanes;
    for (std::size_t i = 0; i < whole; i += kLanes) {
      for (std::size_t lane = 0; lane < kLanes; ++lane) add(lane, numbers[i + lane]);
    }
    for (std::size_t i = whole; i < numbers.size(); ++i) add(i - whole, numbers[i]);
  }
  double total() const {
    double sum = 0;
    for (const double lane : lanes_) sum += lane;
    return sum;
  }

 private:
  void add(std::size_t lane, float number) {
    lanes_[lane] += static_cast<double>(number) * static_cast<double>(number);
  }
  std::array<double, kLanes> lanes_{};
};

// Checks the numbers of a result whose layout is known to fit, block by block. Each step returns
// the fault that it found.
class NumbersCheck {
 public:
  explicit NumbersCheck(const WeightsReader& file)
      : file_(file), bytes_(kElementsAtOnce * sizeof(float)) {
    for (const TensorInfo& tensor : file.layout().tensors) stored_[tensor.name] = &tensor;
  }

  std::string run(const TensorLayout& base) {
    for (const TensorInfo& tensor : base.tensors) {
      const auto found = stored_.find(tensor.name);
      if (found == stored_.end()) continue;  // it is fixed, or in the sparse tensors
      if (std::string fault = floats(*found->second); !fault.empty()) return fault;
    }
    if (const auto found = stored_.find(kSparseBits); found != stored_.end())
      return blocks(*found->second, base);
    if (const auto found = stored_.find(kSparseSteps); found != stored_.end())
      return ternary(*found->second, *stored_.at(kSparseScales), base);
    const auto sparse = stored_.find(kSparseValues);
    if (sparse == stored_.end()) return {};
    std::string fault = indices(*stored_.at(kSparseIndices), sparse_elements(base));
    return fault.empty() ? floats(*sparse->second) : fault;
  }

  double norm() const { return std::sqrt(squares_); }

 private:
  static std::string not_finite(const TensorInfo& tensor, std::uint64_t element) {
    return tensor_named(tensor.name) + " holds a number that is not finite, at element " +
           std::to_string(element) + kDiverged;
  }

  // Checks that floats are finite, and adds parameters to the norm. Any integer is valid.
  std::string floats(const TensorInfo& tensor) {
    if (tensor.dtype != DType::f32 && tensor.dtype != DType::f16) return {};
    return floats(tensor, [&](std::uint64_t first) { return read_floats(tensor, first); });
  }

  std::string blocks(const TensorInfo& stored, const TensorLayout& base) {
    const int bits = bits_of(stored);
    std::uint64_t offset = 0;
    for (const TensorInfo& tensor : base.tensors) {
      if (!travels_in_bits(tensor)) continue;
      std::string fault = floats(tensor, [&](std::uint64_t first) -> std::span<const float> {
        widened_.resize(std::min<std::uint64_t>(kElementsAtOnce, tensor.elements() - first));
        const std::uint64_t bytes = bytes_in_bits(widened_.size(), bits);
        file_.read_into(stored, std::exchange(offset, offset + bytes), bytes, bytes_.data());
        read_bits(bytes_.data(), bits, widened_);
        return widened_;
      });
      if (!fault.empty()) return fault;
    }
    return {};
  }

  // `numbers_from(first)` gives the next elements.
  template <class Read>
  std::string floats(const TensorInfo& tensor, const Read& numbers_from) {
    SquareSum squares;
    for (std::uint64_t first = 0; first < tensor.elements(); first += kElementsAtOnce) {
      const std::span<const float> numbers = numbers_from(first);
      const std::string_view bytes{reinterpret_cast<const char*>(numbers.data()),
                                   numbers.size_bytes()};
      if (const auto at = first_not_finite(bytes)) return not_finite(tensor, first + *at);
      if (tensor.kind == TensorKind::parameter) squares.add(numbers);
    }
    squares_ += squares.total();
    return {};
  }

  std::string indices(const TensorInfo& tensor, std::uint64_t elements) {
    std::int64_t last = -1;
    for (std::uint64_t first = 0; first < tensor.elements(); first += kElementsAtOnce) {
      for (const std::int32_t index : read<std::int32_t>(tensor, first)) {
        if (index <= last || static_cast<std::uint64_t>(index) >= elements) {
          return tensor_named(tensor.name) + " holds " + std::to_string(index) + " after " +
                 std::to_string(last) + ": indices must ascend and be at least 0 and below " +
                 std::to_string(elements);
        }
        last = index;
      }
    }
    return {};
  }

  // Each entry adds the square of its tensor's scale to the norm.
  std::string ternary(const TensorInfo& steps, const TensorInfo& scales, const TensorLayout& base) {
    std::vector<float> scale(scales.elements());
    file_.read_into(scales, 0, scale.size(), reinterpret_cast<char*>(scale.data()));
    if (const auto at = first_not_finite(bytes_of(scale))) return not_finite(scales, *at);
    std::vector<std::uint64_t> ends{0};
    for (const TensorInfo& tensor : base.tensors)
      if (travels_sparsely(tensor)) ends.push_back(ends.back() + tensor.elements());
    std::uint64_t next = 0;
    std::size_t tensor = 0;
    for (std::uint64_t first = 0; first < steps.elements(); first += kElementsAtOnce) {
      for (const std::uint8_t step : read<std::uint8_t>(steps, first)) {
        next += static_cast<std::uint64_t>(length_of(step));
        if (next > ends.back()) {
          return tensor_named(steps.name) + " leads to element " + std::to_string(next - 1) +
                 ": elements are numbered below " + std::to_string(ends.back());
        }
        while (next > ends[tensor + 1]) ++tensor;
        const double size = scale[tensor];
        if (sign_of(step) != 0) squares_ += size * size;
      }
    }
    return {};
  }

  std::span<const float> read_floats(const TensorInfo& tensor, std::uint64_t first) {
    if (tensor.dtype == DType::f32) return read<float>(tensor, first);
    const std::span<const std::uint16_t> halves = read<std::uint16_t>(tensor, first);
    widened_.resize(halves.size());
    floats_of_halves(halves, widened_);
    return widened_;
  }

  // Reads the next elements. They are valid until the next call.
  template <class Number>
  std::span<const Number> read(const TensorInfo& tensor, std::uint64_t first) {
    const std::size_t count = std::min<std::uint64_t>(kElementsAtOnce, tensor.elements() - first);
    file_.read_into(tensor, first, count, bytes_.data());
    // The bytes come from operator new, which aligns them for any number.
    return {reinterpret_cast<const Number*>(bytes_.data()), count};
  }

  const WeightsReader& file_;
  std::map<std::string_view, const TensorInfo*> stored_;
  std::vector<char> bytes_;
  std::vector<float> widened_;
  double squares_ = 0;
};

// Why a valid result is not the one that was asked for; empty if it is.
std::string misfit(const ResultCheck& check, const Admission& admission) {
  const ResultReport& report = check.report;
  if (!report.task.empty() && report.task != admission.task) {
    return "the result is of task " + report.task + ", not " + admission.task;
  }
  const auto differ = [](const std::string& a, const std::string& b) {
    return !a.empty() && !b.empty() && a != b;
  };
  if (differ(report.start, admission.start))
    return "the result was computed from other weights than those of its lease";
  if (report.dataset != kOwnDataset && differ(report.dataset, admission.dataset))
    return "the result was computed from another dataset than that of its lease";
  if (admission.fragments > 0 &&
      static_cast<std::uint64_t>(report.fragments) > admission.fragments) {
    return "the result is of " + std::to_string(report.fragments) + " fragments, but only " +
           std::to_string(admission.fragments) + " were asked for";
  }
  if (admission.norm_limit > 0 && check.norm > admission.norm_limit) {
    return "the change has norm " + format_fixed(check.norm, 3) + ", but the job's limit is " +
           format_fixed(admission.norm_limit, 3);
  }
  return {};
}

// Why the header is too long; empty if it is not. Checked first, because a header far longer than
// that of the weights has unwanted content, and all of it would be parsed.
std::string header_fault(const std::filesystem::path& path, const TensorLayout& base) {
  const FileReader file(path);
  const std::uint64_t bytes = header_bytes(file.read(0, std::min<std::uint64_t>(file.size(), 8)));
  const std::uint64_t limit = header_limit(base);
  if (bytes <= limit) return {};
  return "the header has " + format_bytes(bytes) + ", but " + format_bytes(limit) +
         " are enough for a result of these weights";
}

ResultCheck check_computed(const std::filesystem::path& path) {
  try {
    return {.fault = "", .report = result_report_from_json(WeightsReader(path).layout().report)};
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return {.fault = error.what(), .report = {}};
  }
}

}  // namespace

std::uint64_t header_limit(const TensorLayout& base) {
  const std::uint64_t own = base.tensors.empty() ? base.file_bytes : base.tensors.front().offset;
  return 2 * own + kHeaderSlack;
}

ResultCheck check_result(const std::filesystem::path& path, const TensorLayout& base) {
  ResultCheck check;
  try {
    check.fault = header_fault(path, base);
    if (!check.fault.empty()) return check;
    const WeightsReader file(path);
    check.fault = layout_mismatch(file.layout(), base);
    if (!check.fault.empty()) return check;
    check.fault = loss_fault(file.layout().report);
    if (!check.fault.empty()) return check;
    check.report = result_report_from_json(file.layout().report);
    NumbersCheck numbers(file);
    check.fault = numbers.run(base);
    check.norm = numbers.norm();
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    check.fault = error.what();
  }
  return check;
}

ResultCheck check_result(const std::filesystem::path& path, const TensorLayout& base,
                         const Admission& admission) {
  ResultCheck check =
      admission.computed_bytes > 0 ? check_computed(path) : check_result(path, base);
  if (check.fault.empty()) check.fault = misfit(check, admission);
  return check;
}

}  // namespace frag::rounds
