// SPDX-License-Identifier: Apache-2.0
//
// A pickle holds the names and shapes of the tensors; their numbers are in storages. The file is a
// zip archive of NAME/data.pkl and NAME/data/STORAGE. Before PyTorch 1.6 it was a sequence: pickles
// of a signature, of the version, of the system, of the tensors and of the storages' names; then
// each storage after its number of elements.
#include "trainer/transfer/pretrained/torch_file.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <map>
#include <memory>

#include "libfrag/base/unicode.h"
#include "libfrag/weights/half.h"
#include "trainer/transfer/pretrained/pickled_tensors.h"
#include "trainer/transfer/pretrained/refuse.h"

namespace frag::trainer {
namespace {

using rounds::DType;
using rounds::TensorInfo;
using rounds::TensorKind;
using rounds::TensorNumbers;

constexpr std::string_view kZip = "PK\x03\x04";
constexpr std::string_view kSignature =
    "\x80\x02\x8a\x0a\x6c\xfc\x9c\x46\xf9\x20\x6a\xa8\x50\x19\x2e";  // before PyTorch 1.6
constexpr std::size_t kMostPickle = std::size_t{16} << 20;

struct ArchiveDeleter {
  void operator()(archive* zip) const { archive_read_free(zip); }
};

void require(archive* zip, la_ssize_t result) {
  if (result >= ARCHIVE_WARN) return;
  const char* reason = archive_error_string(zip);
  refuse("the zip archive is damaged" + (reason == nullptr ? "" : std::string(": ") + reason));
}

// The members by their names without the first folder. torch.save() compresses nothing, so they
// cannot be larger than the file.
std::map<std::string, std::string> members_of(std::string_view file) {
  const std::unique_ptr<archive, ArchiveDeleter> zip(archive_read_new());
  archive_read_support_format_zip(zip.get());
  require(zip.get(), archive_read_open_memory(zip.get(), file.data(), file.size()));
  std::map<std::string, std::string> members;
  std::uint64_t total = 0;
  archive_entry* entry = nullptr;
  for (int result = 0; (result = archive_read_next_header(zip.get(), &entry)) != ARCHIVE_EOF;) {
    require(zip.get(), result);
    const char* path = archive_entry_pathname(entry);
    const std::string name = path == nullptr ? "" : path;
    const auto bytes =
        static_cast<std::uint64_t>(std::max<la_int64_t>(0, archive_entry_size(entry)));
    if (bytes > file.size() - total) refuse("the zip archive holds more than its size");
    total += bytes;
    std::string content(bytes, '\0');
    const la_ssize_t read = archive_read_data(zip.get(), content.data(), content.size());
    require(zip.get(), read);
    if (static_cast<std::uint64_t>(read) != bytes) refuse("the zip archive is truncated");
    members[name.substr(std::min(name.find('/'), name.size() - 1) + 1)] = std::move(content);
  }
  return members;
}

template <class Number>
Number number_at(const char* bytes) {
  Number number;
  std::memcpy(&number, bytes, sizeof number);
  return number;
}

struct NumberType {
  std::string_view name;                          // of the storage: torch.NAMEStorage
  std::size_t width;                              // bytes
  float (*to_float)(const char* bytes);           // nullptr for integers
  std::int64_t (*to_integer)(const char* bytes);  // nullptr for floats
};

constexpr NumberType kNumberTypes[] = {
    {"Float", 4, number_at<float>, nullptr},
    {"Double", 8, [](const char* bytes) { return static_cast<float>(number_at<double>(bytes)); },
     nullptr},
    {"Half", 2,
     [](const char* bytes) { return rounds::float_of_half(number_at<std::uint16_t>(bytes)); },
     nullptr},
    {"BFloat16", 2,  // the upper half of a float
     [](const char* bytes) {
       return std::bit_cast<float>(std::uint32_t{number_at<std::uint16_t>(bytes)} << 16);
     },
     nullptr},
    {"Long", 8, nullptr, number_at<std::int64_t>},
    {"Int", 4, nullptr,
     [](const char* bytes) { return std::int64_t{number_at<std::int32_t>(bytes)}; }},
};

const NumberType& type_named(const std::string& name) {
  for (const NumberType& type : kNumberTypes) {
    if (type.name == name) return type;
  }
  refuse("it has numbers of the type " + printable(name) + ", which no network here has");
}

struct TorchFile {
  std::vector<PickledTensor> tensors;
  std::map<std::string, std::string> storages;  // their numbers, by name
};

TorchFile split_zip(std::string_view file) {
  auto members = members_of(file);
  const auto pickle = members.find("data.pkl");
  if (pickle == members.end()) refuse("it holds no data.pkl, so torch.save() did not write it");
  if (members.contains("constants.pkl"))
    refuse("it is a TorchScript module, not weights: use it as --model");
  if (pickle->second.size() > kMostPickle) refuse("its pickle is too large for a state dict");
  if (const auto order = members.find("byteorder");
      order != members.end() && order->second != "little")
    refuse("its numbers are in the byte order of another processor");
  std::string_view rest = pickle->second;
  TorchFile parts{.tensors = take_tensors(rest).tensors, .storages = {}};
  for (const PickledTensor& tensor : parts.tensors) {
    if (const auto storage = members.find("data/" + tensor.storage); storage != members.end())
      parts.storages[tensor.storage] = std::move(storage->second);
    members.erase("data/" + tensor.storage);
  }
  return parts;
}

TorchFile split_sequence(std::string_view file) {
  std::string_view rest = file.substr(kSignature.size());
  skip_pickle(rest);
  skip_pickle(rest);
  Pickled pickled = take_tensors(rest);
  TorchFile parts{.tensors = std::move(pickled.tensors), .storages = {}};
  for (const std::string& name : take_texts(rest)) {
    const std::size_t width = type_named(pickled.storages[name]).width;
    if (rest.size() < sizeof(std::uint64_t)) refuse("the file is truncated");
    const auto elements = number_at<std::uint64_t>(rest.data());
    rest.remove_prefix(sizeof elements);
    if (elements > rest.size() / width) refuse("the file is truncated");
    parts.storages[name] = rest.substr(0, elements * width);
    rest.remove_prefix(elements * width);
  }
  return parts;
}

// The number of elements; throws if they are more than `most`.
std::uint64_t elements_of(const PickledTensor& tensor, std::uint64_t most) {
  std::uint64_t elements = 1;
  for (const std::int64_t size : tensor.shape) {
    if (size == 0) return 0;
    if (elements > most / static_cast<std::uint64_t>(size))
      refuse("it claims more numbers than its file holds");
    elements *= static_cast<std::uint64_t>(size);
  }
  return elements;
}

// Positions in the storage, row by row. `elements` is not 0.
template <class Use>
void for_each_position(const PickledTensor& tensor, std::uint64_t elements, const Use& use) {
  std::vector<std::int64_t> index(tensor.shape.size());
  std::int64_t position = tensor.offset;
  for (std::uint64_t i = 0; i < elements; ++i) {
    use(position);
    for (std::size_t axis = index.size(); axis-- > 0;) {
      position += tensor.stride[axis];
      if (++index[axis] < tensor.shape[axis]) break;
      position -= tensor.stride[axis] * tensor.shape[axis];
      index[axis] = 0;
    }
  }
}

// Whether all positions lie within a storage of `size` numbers.
bool lies_within(const PickledTensor& tensor, std::uint64_t size) {
  std::uint64_t last = static_cast<std::uint64_t>(tensor.offset);
  for (std::size_t axis = 0; axis < tensor.shape.size() && last < size; ++axis) {
    const auto steps = static_cast<std::uint64_t>(tensor.shape[axis] - 1);
    const auto stride = static_cast<std::uint64_t>(tensor.stride[axis]);
    if (steps > 0 && stride > size / steps) return false;
    last += steps * stride;
  }
  return last < size;
}

TensorNumbers numbers_of(const PickledTensor& tensor, const std::string& storage,
                         std::uint64_t elements) {
  const NumberType& type = type_named(tensor.type);
  TensorNumbers numbers;
  if (elements == 0) return numbers;
  if (!lies_within(tensor, storage.size() / type.width)) refuse("it lies outside its storage");
  const auto read = [&](auto& list, auto convert) {
    list.reserve(elements);
    for_each_position(tensor, elements, [&](std::int64_t position) {
      list.push_back(convert(storage.data() + static_cast<std::size_t>(position) * type.width));
    });
  };
  if (type.to_float != nullptr) {
    read(numbers.floats, type.to_float);
  } else {
    read(numbers.integers, type.to_integer);
  }
  return numbers;
}

}  // namespace

bool is_torch_file(std::string_view file) {
  return file.starts_with(kZip) || file.starts_with(kSignature);
}

rounds::ModelWeights read_torch_file(std::string_view file) {
  const TorchFile parts = file.starts_with(kSignature) ? split_sequence(file) : split_zip(file);
  rounds::ModelWeights weights;
  std::uint64_t left = file.size();  // tensors may share numbers, but hardly do
  for (const PickledTensor& tensor : parts.tensors) {
    try {
      const auto storage = parts.storages.find(tensor.storage);
      if (storage == parts.storages.end()) refuse("its numbers are missing");
      const std::uint64_t elements = elements_of(tensor, left);
      left -= elements;
      weights.numbers.push_back(numbers_of(tensor, storage->second, elements));
    } catch (const Error& error) {
      refuse("tensor \"" + printable(tensor.name) + "\": " + error.what());
    }
    const bool integers = type_named(tensor.type).to_integer != nullptr;
    weights.layout.tensors.push_back(
        {.name = tensor.name,
         .dtype = integers ? DType::i64 : DType::f32,
         .kind = integers ? TensorKind::counter : TensorKind::parameter,
         .shape = tensor.shape});
  }
  return weights;
}

}  // namespace frag::trainer
