// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/spool.h"

#include <string>

#include "libfrag/base/digest.h"

namespace frag {

Spool::Spool(const std::filesystem::path& folder) {
  make_folders(folder);
  const std::filesystem::path path = folder / ("rendered-" + random_hex(8));
  writer_ = std::make_unique<FileWriter>(path);
  reader_ = std::make_unique<FileReader>(path);
  std::filesystem::remove(path);
}

void Spool::add(const EncodedFragment& fragment) {
  const std::uint64_t offset = entries_.empty()
                                   ? 0
                                   : entries_.back().offset + entries_.back().picture_bytes +
                                         entries_.back().description_bytes;
  writer_->write_at(offset, fragment.picture + fragment.description);
  entries_.push_back({.offset = offset,
                      .id = fragment.id,
                      .picture_bytes = static_cast<std::uint32_t>(fragment.picture.size()),
                      .description_bytes = static_cast<std::uint32_t>(fragment.description.size()),
                      .class_number = fragment.class_number,
                      .format = fragment.format});
}

EncodedFragment Spool::at(std::uint64_t index) {
  const Entry& entry = entries_.at(index);
  std::string bytes(std::size_t{entry.picture_bytes} + entry.description_bytes, '\0');
  reader_->read_into(entry.offset, bytes.data(), bytes.size());
  return {.id = entry.id,
          .key = sample_key(entry.id),
          .class_number = entry.class_number,
          .format = entry.format,
          .picture = bytes.substr(0, entry.picture_bytes),
          .description = bytes.substr(entry.picture_bytes)};
}

}  // namespace frag
