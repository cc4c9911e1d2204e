// SPDX-License-Identifier: Apache-2.0
//
// Reads files of many small, uncompressed images: IDX (used by MNIST) and the binary batches of
// CIFAR. Each image is a page.
//
// An IDX file, with big-endian numbers:
//   0, 0, 8 (type: unsigned bytes), D    4 bytes
//   size of each of the D dimensions     4 bytes each
//   the samples, last dimension fastest
// D is 3 (images, rows, columns) or 4. With 4, the channels are the last dimension if its size is 1
// or 3, else the second one. The file may be compressed as a gzip file with one member.
//
// A CIFAR batch is a sequence of CifarRecord without a header.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/formats/paged_file.h"

namespace frag {

// Maximum number of samples in an IDX file, after decompression.
inline constexpr std::uint64_t kMaxIdxBytes = std::uint64_t{1} << 31;

// A record of a CIFAR batch: labels, then the planes (red, green, blue) of a 32x32 image.
struct CifarRecord {
  static constexpr std::int64_t kEdge = 32;
  static constexpr std::int64_t kPixelBytes = 3 * kEdge * kEdge;
  int label_bytes = 1;  // CIFAR-10: 1, the class; CIFAR-100: 2, the superclass and the class
  std::int64_t bytes() const { return label_bytes + kPixelBytes; }
  std::string_view stored_extension() const {
    return label_bytes == 1 ? ".cifar10.bin" : ".cifar100.bin";
  }
};
// The records of the batch called `name`. std::nullopt unless it is a published name or one with a
// stored extension.
std::optional<CifarRecord> cifar_record(std::string_view name);

// Opens an IDX file of images. `bytes` must be valid as long as `owner` exists. Errc::bad_input if
// the length does not match the header, if the samples are not unsigned bytes, if the file contains
// labels (idx1) or vectors (idx2), and for a gzip file that is damaged, too large or not IDX.
std::shared_ptr<const PagedFile> open_idx(std::string_view bytes,
                                          std::shared_ptr<const void> owner);

// Opens the CIFAR batch called `name`. Errc::bad_input if the length is not a whole number of
// records or a label is out of range; the file then only has the name of a batch.
std::shared_ptr<const PagedFile> open_cifar(std::string_view bytes,
                                            std::shared_ptr<const void> owner,
                                            std::string_view name);

// Reads the labels in an idx1-ubyte file, plain or gzip: one per image. Errors as open_idx().
std::vector<std::uint8_t> read_idx_labels(std::string_view bytes);

// The usual path of the labels for the file `images`: train-images-idx3-ubyte.gz ->
// train-labels-idx1-ubyte.gz in the same folder. Empty if the name contains neither "images-idx3"
// nor "images-idx4". The file may not exist.
std::filesystem::path idx_labels_beside(const std::filesystem::path& images);

}  // namespace frag
