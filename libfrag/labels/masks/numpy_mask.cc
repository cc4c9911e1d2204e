// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/numpy_mask.h"

#include <re2/re2.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/formats/unpickler.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/image/page.h"

namespace frag {
namespace {

[[noreturn]] void refuse_array(const std::string& why) {
  throw Error(Errc::bad_input, why + "; save the mask as a TIFF");
}

struct NumpyArray {
  std::string type{};  // as "<u2"
  std::vector<std::int64_t> shape{};
  bool is_by_columns = false;
  std::string_view numbers{};
};

NumpyArray array_in_file(std::string_view bytes) {
  static const RE2 kHeader(
      R"('descr': '([^']*)', 'fortran_order': (True|False), 'shape': \(([\d, ]*)\))", RE2::Latin1);
  const std::size_t end = bytes.find('\n', bytes.find('}'));
  NumpyArray array;
  std::string order, shape;
  if (end == std::string_view::npos ||
      !RE2::PartialMatch(bytes.substr(0, end), kHeader, &array.type, &order, &shape))
    refuse_array("its header cannot be read");
  re2::StringPiece rest(shape);
  for (std::int64_t edge = 0; RE2::FindAndConsume(&rest, R"((\d+))", &edge);)
    array.shape.push_back(edge);
  array.is_by_columns = order == "True";
  array.numbers = bytes.substr(end + 1);
  return array;
}

const PickleValue& item_of(const PickleValue& value, std::size_t place) {
  if (place >= value.items.size()) refuse_damaged_pickle();
  return *value.items[place];
}

// The state of an array is its version, shape, type, order and bytes. A type is made from a text
// such as "u2", and its state has the order of the bytes.
NumpyArray array_in_pickle(const PickleValue& pickled) {
  const PickleValue &state = item_of(pickled, 1), &type = item_of(state, 2);
  NumpyArray array{.type = std::string(item_of(item_of(type, 1), 1).text) +
                           std::string(item_of(item_of(type, 0), 0).text),
                   .is_by_columns = item_of(state, 3).integer != 0,
                   .numbers = item_of(state, 4).text};
  for (const PickleValue* edge : item_of(state, 1).items) array.shape.push_back(edge->integer);
  return array;
}

NumpyArray masks_of_cellpose(std::string_view pickle) {
  Unpickler unpickler(pickle);
  unpickler.result();
  for (const PickleValue& value : unpickler.values()) {
    if (value.kind != PickleKind::dict) continue;
    if (const PickleValue* masks = entry_of(value, "masks")) return array_in_pickle(*masks);
  }
  refuse_array("it has neither numbers nor Cellpose's entry \"masks\"");
}

class NumpyMask final : public StoredMask {
 public:
  explicit NumpyMask(NumpyArray array) : is_by_columns_(array.is_by_columns) {
    std::string kind;
    if (!RE2::FullMatch(array.type, "[<|]([biuf])([1248])", &kind, &size_))
      refuse_array("its numbers are not little-endian integers or floats");
    unpack_ = unpacker_of(kind == "f" ? 'f' : kind == "i" ? 'i' : 'u', 8 * size_);
    std::vector<std::int64_t>& shape = array.shape;
    if (shape.size() == 2) shape.insert(shape.begin(), 1);
    const auto is_edge = [](std::int64_t edge) { return edge >= 1 && edge <= kMaxEdge; };
    if (shape.size() != 3 || !std::ranges::all_of(shape, is_edge) ||
        shape[1] * shape[2] > kMaxPixels ||
        shape[0] * shape[1] * shape[2] * size_ != std::ssize(array.numbers))
      refuse_array("it is no complete array with two or three axes");
    pages = static_cast<std::uint32_t>(shape[0]);
    height = shape[1];
    width = shape[2];
    numbers_ = array.numbers;
    bytes_in_memory = numbers_.size();
  }

  void read(std::uint32_t page, const VisitRow& visit) override {
    std::vector<std::int64_t> row(static_cast<std::size_t>(width));
    const auto* first = reinterpret_cast<const std::uint8_t*>(numbers_.data());
    for (std::int64_t y = 0; y < height; ++y) {
      if (!is_by_columns_) unpack_(first + (page * height + y) * width * size_, row);
      for (std::int64_t x = 0; is_by_columns_ && x < width; ++x)
        unpack_(first + ((x * height + y) * pages + page) * size_, {row.data() + x, 1});
      visit(row);
    }
  }

 private:
  bool is_by_columns_;
  int size_ = 0;  // of a number, in bytes
  Unpack unpack_ = nullptr;
  std::string numbers_;
};

}  // namespace

std::unique_ptr<StoredMask> open_numpy_mask(const std::string& bytes) {
  NumpyArray array = array_in_file(bytes);
  return std::make_unique<NumpyMask>(array.type == "|O" ? masks_of_cellpose(array.numbers)
                                                        : std::move(array));
}

}  // namespace frag
