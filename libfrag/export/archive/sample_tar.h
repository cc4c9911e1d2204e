// SPDX-License-Identifier: Apache-2.0
//
// Samples as WebDataset tars: KEY.png|jpg|raw, KEY.cls and KEY.json for each fragment, in that
// order.
//
// KEY is the fragment's id in twelve digits, followed by "-r" and the position in a sample with
// repeats. The class is a decimal number. The JSON describes the fragment and carries the digest of
// its pixels and, for PNG and JPEG, of the encoded file, to detect changes in transport:
//   {"id":17,"class":"cells","source":3,"split":"train","angle":45.0,"row":2,"column":5,
//    "width":256,"height":256,"channels":1,"bits":8,"pixels":"<xxh3-128>","picture":"<xxh3-128>"}
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/dataset/catalog.h"
#include "libfrag/export/archive/tar.h"
#include "libfrag/image/image.h"

namespace frag {

enum class SampleFormat { raw, png, jpg };

const char* name_of(SampleFormat format);
std::optional<SampleFormat> find_sample_format(std::string_view name);
// Errc::usage lists the names.
SampleFormat parse_sample_format(std::string_view name);

// Default JPEG quality.
inline constexpr int kSampleJpegQuality = 90;

// `quality` in [1, 100] is used for JPEG only.
std::string encode_pixels(const Image& pixels, SampleFormat format,
                          int quality = kSampleJpegQuality);

// "000000000017"; with a position, "000000000017-r42".
std::string sample_key(FragmentId id, std::optional<std::uint64_t> position = std::nullopt);

// The number of the fragment's class. Errc::bad_input for a fragment that was left out.
std::uint32_t fragment_class(const Catalog& catalog, FragmentId id);

// Size of a fragment's raw pixels in bytes.
std::uint64_t raw_bytes_of(const Catalog& catalog, const FragmentAddress& address);

// The three members of one fragment as bytes: made by any thread, written by the thread that owns
// the tar.
struct EncodedFragment {
  FragmentId id = 0;
  std::string key;
  std::uint32_t class_number = 0;
  SampleFormat format = SampleFormat::raw;
  std::string picture;      // KEY.raw|png|jpg
  std::string description;  // KEY.json
};
EncodedFragment encode_fragment(const Catalog& catalog, FragmentId id, const std::string& key,
                                const Image& pixels, SampleFormat format,
                                int quality = kSampleJpegQuality);

// What KEY.json states in addition to the address. The texts are already JSON, so that a caller
// that describes many fragments formats each of them once.
struct FragmentTexts {
  std::string_view class_name, split, angle;  // JSON
  std::string_view pixels,
      picture;  // digests; `picture` is that of the encoded file, empty for raw
};
// Appends KEY.json; `address` must be that of `id`.
void append_description(std::string& out, const Catalog& catalog, FragmentId id,
                        const FragmentAddress& address, const FragmentTexts& texts);

// Decodes the pixels according to the description. Errc::bad_input if the two do not match or the
// image is damaged; digests are not compared.
Image decode_fragment(const EncodedFragment& fragment);

// Adds the three members of one fragment to `tar`.
void add_fragment(TarWriter& tar, const EncodedFragment& fragment);

// What is wrong with a received `fragment` that should have the number `id` and the key `key`: its
// key, class, description or a digest. Empty if it is right, as far as that can be checked without
// its source: the pixel digest of a PNG or JPEG is not verified.
std::string fragment_problem(const Catalog& catalog, FragmentId id, const std::string& key,
                             const EncodedFragment& fragment);

// Reads a tar of fragments. For one thread.
class SampleReader {
 public:
  explicit SampleReader(ByteSource source) : tar_(std::move(source)) {}

  // The next fragment; nullopt at the end. Errc::bad_input if the members are not those of
  // fragments; nothing else is checked.
  std::optional<EncodedFragment> next();

 private:
  TarReader tar_;
};

}  // namespace frag
