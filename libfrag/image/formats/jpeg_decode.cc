// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/jpeg_decode.h"

#include <turbojpeg.h>

#include <memory>
#include <string>
#include <type_traits>

#include "libfrag/base/error.h"
#include "libfrag/image/formats/jpeg_padding.h"

namespace frag {
namespace {

// decode_clean_jpeg(), with both edges divided by `shrink` and rounded up.
std::optional<Image> decode(std::string_view bytes, std::int64_t width, std::int64_t height,
                            std::int64_t channels, Decoder version, std::int64_t shrink) {
  // One decoder per thread: creating it takes longer than decoding a small image.
  thread_local const std::unique_ptr<std::remove_pointer_t<tjhandle>, int (*)(tjhandle)> decoder(
      tjInitDecompress(), tjDestroy);
  if (!decoder) return std::nullopt;
  const auto* in = reinterpret_cast<const unsigned char*>(bytes.data());
  const auto size = static_cast<unsigned long>(bytes.size());
  int found_width = 0, found_height = 0, subsampling = 0, colours = 0;
  if (tjDecompressHeader3(decoder.get(), in, size, &found_width, &found_height, &subsampling,
                          &colours) != 0 ||
      found_width != width || found_height != height) {
    return std::nullopt;
  }
  Image image((width + shrink - 1) / shrink, (height + shrink - 1) / shrink, channels);
  // Warnings are failures here too: libjpeg only warns about a truncated file.
  const auto decodes = [&](std::string_view file) {
    return tjDecompress2(decoder.get(), reinterpret_cast<const unsigned char*>(file.data()),
                         file.size(), image.row(0), static_cast<int>(image.width()),
                         static_cast<int>(image.stride()), static_cast<int>(image.height()),
                         channels == 1 ? TJPF_GRAY : TJPF_RGB,
                         TJFLAG_ACCURATEDCT | TJFLAG_LIMITSCANS) == 0;
  };
  if (decodes(bytes)) return image;
  std::string why = tjGetErrorStr2(decoder.get());
  if (const auto plain =
          is_data_before_restart(why) ? without_restart_padding(bytes) : std::nullopt) {
    if (decodes(*plain)) return image;
    why = tjGetErrorStr2(decoder.get());
  }
  if (version >= Decoder::v2 && why.starts_with("Corrupt JPEG data") && !is_extra_data(why))
    throw_damaged_jpeg(why);
  return std::nullopt;
}

}  // namespace

bool is_extra_data(std::string_view warning) {
  return warning.find("extraneous bytes before marker 0xd9") != std::string_view::npos;
}

bool is_data_before_restart(std::string_view warning) {
  constexpr std::string_view kText = "extraneous bytes before marker 0xd";
  const std::size_t at = warning.find(kText);
  return at != std::string_view::npos && warning.substr(at + kText.size(), 1) < "8";
}

void throw_damaged_jpeg(const std::string& warning) {
  throw Error(Errc::bad_input, "damaged JPEG data (" + warning +
                                   "); copy the file again or, if it looks right, save it again");
}

std::optional<Image> decode_clean_jpeg(std::string_view bytes, std::int64_t width,
                                       std::int64_t height, std::int64_t channels,
                                       Decoder version) {
  return decode(bytes, width, height, channels, version, 1);
}

void require_intact_jpeg(std::string_view bytes, std::int64_t width, std::int64_t height,
                         std::int64_t channels) {
  decode(bytes, width, height, channels, Decoder::v2, 8);
}

}  // namespace frag
