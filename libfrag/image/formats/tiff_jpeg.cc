// SPDX-License-Identifier: Apache-2.0
//
// JPEG tiles and strips. libtiff takes their colour space from the TIFF's tags, although the
// streams of many files state another one.
#include <turbojpeg.h>

#include <memory>
#include <new>
#include <string>

#include "libfrag/image/formats/jpeg_decode.h"
#include "libfrag/image/formats/tiff_block.h"

namespace frag {
namespace {

struct JpegFrame {
  int marker = 0;  // 0: there is no frame
  int bits = 0, width = 0, height = 0, samples = 0;
  bool implies_ycc = false;  // it is subsampled, or follows an EXIF block
};

JpegFrame frame_of(std::string_view stream) {
  const auto byte = [stream](std::size_t at) -> int {
    return at < stream.size() ? static_cast<unsigned char>(stream[at]) : 0;
  };
  const auto word = [&byte](std::size_t at) { return byte(at) << 8 | byte(at + 1); };
  bool exif = false;
  for (std::size_t at = 2; byte(at) == 0xff;) {
    const int marker = byte(at + 1);
    if (marker >> 4 == 0xc && marker != 0xc4 && marker != 0xc8 && marker != 0xcc) {
      const int samples = byte(at + 9);
      return {marker,       byte(at + 4), word(at + 7),
              word(at + 5), samples,      samples > 1 && (exif || byte(at + 11) != byte(at + 14))};
    }
    exif = exif || (marker == 0xe1 && byte(at + 4) == 'E');
    at += marker == 0xff ? 1 : 2 + static_cast<std::size_t>(word(at + 2));
  }
  return {};
}

// A complete JPEG file. With `as_stored`, it begins with Adobe's marker for "not YCbCr", which
// libjpeg follows unless the stream has a JFIF marker or an Adobe marker of its own.
std::string whole_jpeg(std::string_view tables, std::string_view stream, bool as_stored) {
  std::string file = "\xff\xd8";
  if (as_stored) file.append("\xff\xee\0\016Adobe\0\x64\0\0\0\0\0", 16);
  if (tables.size() > 4) file += tables.substr(2, tables.rfind("\xff\xd9") - 2);
  return file += stream.substr(2);
}

// Returns true if the warning leaves doubt about the pixels.
bool heed_jpeg(tjhandle decoder) {
  const std::string why = tjGetErrorStr2(decoder);
  if (is_extra_data(why)) return true;
  if (tjGetErrorCode(decoder) == TJERR_WARNING && !why.starts_with("Corrupt") &&
      !why.starts_with("Premature")) {
    return false;
  }
  if (why.starts_with("Unsupported")) throw_unread_tiff("a rare kind of JPEG (" + why + ")");
  throw_damaged_jpeg(why);
}

}  // namespace

TiffBlock decode_jpeg_block(std::string_view tables, std::string_view stream,
                            const TiffDirectory& directory) {
  const JpegFrame frame = frame_of(stream);
  if (frame.width == 0 || frame.height == 0) throw_damaged_tiff("a tile or strip is not JPEG");
  if (frame.marker % 4 == 3) throw_unread_tiff("lossless JPEG compression");
  if (frame.bits != 8)
    throw_unread_tiff("JPEG compression of " + std::to_string(frame.bits) + " bits");
  require_block_shape(directory, frame.width, frame.height, frame.samples);
  if (frame.samples == 2 || frame.samples > 4)
    throw_unread_tiff("JPEG compression of " + std::to_string(frame.samples) + " channels");
  const std::string file =
      whole_jpeg(tables, stream, directory.photometric != PHOTOMETRIC_YCBCR && !frame.implies_ycc);
  // A new decoder, because a used one would lend its tables to a stream that lacks them.
  const std::unique_ptr<void, int (*)(tjhandle)> decoder(tjInitDecompress(), tjDestroy);
  if (!decoder) throw std::bad_alloc();
  TiffBlock block(frame.width, frame.height, directory);
  const int pixels = frame.samples == 1 ? TJPF_GRAY : frame.samples == 3 ? TJPF_RGB : TJPF_CMYK;
  if (tjDecompress2(decoder.get(), reinterpret_cast<const unsigned char*>(file.data()), file.size(),
                    block.bytes.data(), frame.width, 0, frame.height, pixels,
                    TJFLAG_ACCURATEDCT | TJFLAG_LIMITSCANS) != 0) {
    block.doubtful = heed_jpeg(decoder.get());
  }
  return block;
}

}  // namespace frag
