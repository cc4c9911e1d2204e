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
//
// If Catalog::has_groups(), "group" follows "source", with its Catalog::group_number().
// If masks are asked for, KEY.mask.png follows the image, or KEY.mask.raw a raw one, and the JSON
// ends with the digest of its pixels under the key "mask".
#pragma once

#include <cstdint>
#include <functional>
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

// Masks are never JPEG, which would change their numbers.
SampleFormat format_of_masks(SampleFormat images);
// "mask.png" or "mask.raw".
std::string mask_extension(SampleFormat images);
// For whoever writes masks into the folders of classes.
inline constexpr const char* kNoteOnMasksInFolders =
    "the masks lie next to their images, so torchvision's ImageFolder would take them for images; "
    "leave out the names with \".mask.\" in its is_valid_file";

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
// The same for its mask.
std::uint64_t mask_bytes_of(const Catalog& catalog, const FragmentAddress& address);

// The members of one fragment as bytes: made by any thread, written by the thread that owns the
// tar.
struct EncodedFragment {
  FragmentId id = 0;
  std::string key;
  std::uint32_t class_number = 0;
  SampleFormat format = SampleFormat::raw;
  std::string picture;      // KEY.raw|png|jpg
  std::string description;  // KEY.json
  std::string mask{};       // KEY.mask.raw|png; empty if there is none

  // Calls `visit` with the extension and the bytes of each member, in the order of the tar.
  void for_each_member(
      const std::function<void(const std::string& extension, std::string_view bytes)>& visit) const;
  std::uint64_t bytes_in_tar() const;
};
// An empty `mask` is left out.
EncodedFragment encode_fragment(const Catalog& catalog, FragmentId id, const std::string& key,
                                const Image& pixels, SampleFormat format,
                                int quality = kSampleJpegQuality, const Image& mask = {});

// What KEY.json states in addition to the address. The texts are already JSON, so that a caller
// that describes many fragments formats each of them once.
struct FragmentTexts {
  std::string_view class_name, split, angle;  // JSON
  std::string_view pixels,
      picture;              // digests; `picture` is that of the encoded file, empty for raw
  std::string_view mask{};  // the digest of its mask's pixels, if it has one
};
// Appends KEY.json; `address` must be that of `id`.
void append_description(std::string& out, const Catalog& catalog, FragmentId id,
                        const FragmentAddress& address, const FragmentTexts& texts);

// Decodes the pixels according to the description. Errc::bad_input if the two do not match or the
// image is damaged; digests are not compared.
Image decode_fragment(const EncodedFragment& fragment);

// The same for the mask of a fragment of that format and size.
Image decode_mask(const std::string& bytes, SampleFormat images, std::int64_t width,
                  std::int64_t height);

// What mirrors compare of a fragment: the digest of its pixels or, if it has a mask, a digest of
// both digests.
std::string digest_to_compare(const std::string& pixels, const std::string& mask);

// Adds the members of one fragment to `tar`.
void add_fragment(TarWriter& tar, const EncodedFragment& fragment);

// What is wrong with a received `fragment` that should have the number `id` and the key `key`: its
// key, class, description, mask or a digest. Empty if it is right, as far as that can be checked
// without its source: the pixel digest of a PNG or JPEG is not verified.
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
