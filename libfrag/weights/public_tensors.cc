// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/public_tensors.h"

#include <algorithm>
#include <cstring>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/fields.h"
#include "libfrag/base/file.h"
#include "libfrag/weights/weights_reader.h"

namespace frag::rounds {
namespace {

constexpr char kPublicKey[] = "frag.public";
constexpr std::uint64_t kBytesOfPublic = std::uint64_t{2} << 30;
constexpr char kOfPublic[] = "the list of public tensors";

Json header_in(std::string_view head) {
  constexpr std::size_t kLength = sizeof(std::uint64_t);
  return parse_json(head.substr(kLength, header_bytes(head) - kLength), kOfPublic);
}

}  // namespace

std::string with_public_tensors(std::string file,
                                const std::function<bool(const TensorInfo&)>& is_public) {
  WeightsFile weights = parse_weights(std::move(file));
  Json digests = Json::object();
  for (const TensorInfo& tensor : weights.layout.tensors) {
    if (is_public(tensor)) digests[tensor.name] = sha256_hex(tensor_bytes(weights, tensor));
  }
  if (digests.empty() && public_tensors_in(weights.file, weights.file.size()).empty())
    return std::move(weights.file);

  Json header = header_in(weights.file);
  header["__metadata__"][kPublicKey] = digests.dump();
  std::string text = header.dump();
  text.append((8 - text.size() % 8) % 8, ' ');
  const std::uint64_t length = text.size();
  text.insert(0, sizeof length, '\0');
  std::memcpy(text.data(), &length, sizeof length);
  return std::move(weights.file.replace(0, header_bytes(weights.file), text));
}

std::vector<PublicTensor> public_tensors_in(std::string_view head, std::uint64_t file_bytes) {
  const TensorLayout layout = parse_layout(head, file_bytes);
  const Json metadata = header_in(head).value("__metadata__", Json::object());
  const Json listed =
      parse_json(json_get_or<std::string>(metadata, kPublicKey, "{}", kOfPublic), kOfPublic);
  const Fields digests(listed, kOfPublic);
  std::vector<PublicTensor> tensors;
  for (const TensorInfo& tensor : layout.tensors) {
    if (!digests.has(tensor.name.c_str()) || tensor.bytes == 0) continue;
    tensors.push_back({digests.digest(tensor.name.c_str()), tensor.offset, tensor.bytes,
                       tensor.kind == TensorKind::fixed});
  }
  return tensors;
}

std::optional<std::string> PublicTensors::find(const PublicTensor& tensor) {
  if (folder_.empty()) return std::nullopt;
  try {
    if (!cache_) cache_.emplace(folder_, kBytesOfPublic);
    const auto file = cache_->find(tensor.sha256, "");
    if (!file) return std::nullopt;
    std::string bytes = read_file(*file);
    if (sha256_hex(bytes) != tensor.sha256) {
      cache_->drop(*file);
    } else if (bytes.size() == tensor.bytes) {
      return bytes;
    }
  } catch (const Error&) {  // it is transferred then
  }
  return std::nullopt;
}

void PublicTensors::keep(const PublicTensor& tensor, std::string_view bytes) {
  if (folder_.empty()) return;
  try {
    if (!cache_) cache_.emplace(folder_, kBytesOfPublic);
    if (cache_->find(tensor.sha256, "") || sha256_hex(bytes) != tensor.sha256) return;
    const std::filesystem::path place = cache_->place_for(tensor.sha256);
    FileWriter file(place);
    file.write(bytes);
    file.flush();
    cache_->keep(place, tensor.sha256, "");
  } catch (const Error&) {
    folder_.clear();  // the disk may be full
  }
}

std::string without_public_tensors(const std::string& file) {
  std::string thin;
  std::uint64_t next = 0;
  for (const PublicTensor& tensor : public_tensors_in(file, file.size())) {
    if (sha256_hex(std::string_view(file).substr(tensor.offset, tensor.bytes)) != tensor.sha256)
      return file;
    thin.append(file, next, tensor.offset - next);
    next = tensor.offset + tensor.bytes;
  }
  return thin.append(file, next);
}

bool restore_public_tensors(const FileReader& thin, std::uint64_t file_bytes, PublicTensors& kept,
                            const std::function<void(std::string_view)>& write) {
  constexpr std::uint64_t kAtOnce = std::uint64_t{1} << 20;
  std::uint64_t read = 0, written = 0;
  const auto copy_up_to = [&](std::uint64_t end) {
    while (written < end) {
      const std::uint64_t count = std::min(kAtOnce, end - written);
      write(thin.read(read, count));
      read += count;
      written += count;
    }
  };
  for (const PublicTensor& tensor : public_tensors_in(read_header(thin), file_bytes)) {
    const std::optional<std::string> bytes = kept.find(tensor);
    if (!bytes) return false;
    copy_up_to(tensor.offset);
    write(*bytes);
    written += tensor.bytes;
  }
  copy_up_to(file_bytes);
  if (read != thin.size())
    throw Error(Errc::bad_input, "the weights go on after their last tensor");
  return true;
}

}  // namespace frag::rounds
