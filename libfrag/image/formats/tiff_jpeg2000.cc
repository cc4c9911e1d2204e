// SPDX-License-Identifier: Apache-2.0
//
// JPEG 2000 tiles and strips, which libtiff does not decode.
#include <openjpeg.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <new>
#include <string>

#include "libfrag/base/text.h"
#include "libfrag/image/formats/tiff_block.h"

namespace frag {
namespace {

using OpenJpegImage = std::unique_ptr<opj_image_t, void (*)(opj_image_t*)>;
using OpenJpegStream = std::unique_ptr<opj_stream_t, void (*)(opj_stream_t*)>;

struct StreamPlace {
  std::string_view bytes;
  std::size_t at = 0;
};

OPJ_SIZE_T read_stream(void* out, OPJ_SIZE_T wanted, void* data) {
  auto& place = *static_cast<StreamPlace*>(data);
  if (place.at >= place.bytes.size()) return static_cast<OPJ_SIZE_T>(-1);
  const std::size_t count = place.bytes.copy(static_cast<char*>(out), wanted, place.at);
  place.at += count;
  return count;
}

OPJ_OFF_T skip_stream(OPJ_OFF_T count, void* data) {
  static_cast<StreamPlace*>(data)->at += static_cast<std::size_t>(count);
  return count;
}

OPJ_BOOL seek_stream(OPJ_OFF_T to, void* data) {
  static_cast<StreamPlace*>(data)->at = static_cast<std::size_t>(to);
  return OPJ_TRUE;
}

OpenJpegStream stream_at(StreamPlace& place) {
  OpenJpegStream stream(opj_stream_create(1 << 16, OPJ_TRUE), opj_stream_destroy);
  if (!stream) throw std::bad_alloc();
  opj_stream_set_user_data(stream.get(), &place, nullptr);
  opj_stream_set_user_data_length(stream.get(), place.bytes.size());
  opj_stream_set_read_function(stream.get(), read_stream);
  opj_stream_set_skip_function(stream.get(), skip_stream);
  opj_stream_set_seek_function(stream.get(), seek_stream);
  return stream;
}

void keep_first_complaint(const char* text, void* data) {
  auto& complaint = *static_cast<std::string*>(data);
  if (complaint.empty()) complaint = trimmed(text);
}

OpenJpegImage decode_stream(std::string_view bytes, const TiffDirectory& directory) {
  StreamPlace place{bytes};
  std::string complaint;
  const OpenJpegStream stream = stream_at(place);
  const std::unique_ptr<opj_codec_t, void (*)(opj_codec_t*)> codec(
      opj_create_decompress(bytes.starts_with("\xff\x4f") ? OPJ_CODEC_J2K : OPJ_CODEC_JP2),
      opj_destroy_codec);
  if (!codec) throw std::bad_alloc();
  opj_set_error_handler(codec.get(), keep_first_complaint, &complaint);
  const auto require = [&complaint](OPJ_BOOL done) {
    if (done == OPJ_FALSE) throw_damaged_tiff("JPEG 2000: " + complaint);
  };
  opj_dparameters_t parameters;
  opj_set_default_decoder_parameters(&parameters);
  require(opj_setup_decoder(codec.get(), &parameters));
  opj_image_t* header = nullptr;
  const OPJ_BOOL has_header = opj_read_header(stream.get(), codec.get(), &header);
  OpenJpegImage image(header, opj_image_destroy);
  require(has_header);
  require_block_shape(directory, image->x1 - image->x0, image->y1 - image->y0, image->numcomps);
  require(opj_decode(codec.get(), stream.get(), image.get()));
  // A palette in the stream changes the number of components.
  require_block_shape(directory, image->x1 - image->x0, image->y1 - image->y0, image->numcomps);
  return image;
}

// Compression 33003 means YCbCr only in Aperio's slides; Bio-Formats uses it for RGB. libvips
// writes YCbCr under 33004 and marks it nowhere.
bool holds_ycc(const opj_image_t& image, const TiffDirectory& directory) {
  if (image.numcomps < 3 || directory.format != SAMPLEFORMAT_UINT) return false;
  if (image.color_space == OPJ_CLRSPC_SYCC || image.comps[1].dx > 1 || image.comps[1].dy > 1)
    return true;
  if (directory.compression == 33004 && directory.by_libvips) return image.numcomps == 3;
  return directory.photometric == PHOTOMETRIC_YCBCR && image.color_space != OPJ_CLRSPC_SRGB;
}

template <class Sample>
void copy_component(const opj_image_comp_t& component, int shift, std::int64_t samples,
                    const TiffBlock& block, Sample* out) {
  for (std::int64_t y = 0; y < block.height; ++y) {
    const std::int64_t row = std::min<std::int64_t>(y / component.dy, component.h - 1);
    const OPJ_INT32* in = component.data + row * component.w;
    for (std::int64_t x = 0; x < block.width; ++x, out += samples) {
      const std::int64_t column =
          component.dx == 1 ? x : std::min<std::int64_t>(x / component.dx, component.w - 1);
      *out = static_cast<Sample>(in[column] + shift);
    }
  }
}

template <class Sample>
void ycc_to_rgb(Sample* pixel, std::int64_t pixels, std::int64_t samples, int bits) {
  const std::int64_t half = std::int64_t{1} << (bits - 1);
  const auto level = [half](std::int64_t fixed) {
    return static_cast<Sample>(std::clamp<std::int64_t>((fixed + 32768) >> 16, 0, 2 * half - 1));
  };
  for (std::int64_t i = 0; i < pixels; ++i, pixel += samples) {
    const std::int64_t y = std::int64_t{pixel[0]} << 16, cb = pixel[1] - half, cr = pixel[2] - half;
    pixel[0] = level(y + 91881 * cr);
    pixel[1] = level(y - 22554 * cb - 46802 * cr);
    pixel[2] = level(y + 116130 * cb);
  }
}

template <class Sample>
void fill_block(const opj_image_t& image, const TiffDirectory& directory, TiffBlock& block) {
  auto* out = reinterpret_cast<Sample*>(block.bytes.data());
  for (OPJ_UINT32 i = 0; i < image.numcomps; ++i) {
    const opj_image_comp_t& component = image.comps[i];
    if (component.data == nullptr || component.w == 0 || component.h == 0 ||
        (component.dx == 1 && component.w < block.width))
      throw_damaged_tiff("JPEG 2000: a component has no pixels");
    if (component.prec < 1 || component.prec > 8 * sizeof(Sample))
      throw_unread_tiff("JPEG 2000 samples of more bits than its tags state");
    const bool centred = component.sgnd != 0 && directory.format == SAMPLEFORMAT_UINT;
    copy_component(component, centred ? 1 << (component.prec - 1) : 0, image.numcomps, block,
                   out + i);
  }
  if (holds_ycc(image, directory)) {
    ycc_to_rgb(out, block.width * block.height, image.numcomps,
               static_cast<int>(image.comps[0].prec));
  }
}

}  // namespace

TiffBlock decode_jpeg2000_block(std::string_view stream, const TiffDirectory& directory) {
  const OpenJpegImage image = decode_stream(stream, directory);
  TiffBlock block(image->x1 - image->x0, image->y1 - image->y0, directory);
  if (directory.sample_bytes() == 1) {
    fill_block<std::uint8_t>(*image, directory, block);
  } else {
    fill_block<std::uint16_t>(*image, directory, block);
  }
  return block;
}

}  // namespace frag
