// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/archive/sample_tar.h"

#include <array>
#include <charconv>
#include <cstdio>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/pixel_digest.h"

namespace frag {
namespace {

TarMember required_member(std::optional<TarMember> member, const std::string& name) {
  if (!member || member->name != name) {
    throw Error(Errc::bad_input,
                "sample: expected " + name + " but found " + (member ? member->name : "the end"));
  }
  return std::move(*member);
}

// KEY.json for a fragment whose pixels have that digest. `picture` is the encoded file; it is used
// for PNG and JPEG only. `mask` is a digest too, or empty.
std::string describe_fragment(const Catalog& catalog, FragmentId id, std::string_view pixels,
                              SampleFormat format, std::string_view picture,
                              std::string_view mask) {
  const FragmentAddress address = catalog.locate(id);
  const std::string class_name = Json(catalog.classes()[fragment_class(catalog, id)]).dump();
  const std::string split = Json(catalog.sources().split(address.source)).dump();
  const std::string angle = Json(catalog.angles()[address.tile.angle].degrees()).dump();
  const std::string digest = format == SampleFormat::raw ? "" : xxh3_128_hex(picture);
  std::string json;
  append_description(json, catalog, id, address, {class_name, split, angle, pixels, digest, mask});
  return json;
}

}  // namespace

const char* name_of(SampleFormat format) {
  switch (format) {
    case SampleFormat::raw:
      return "raw";
    case SampleFormat::png:
      return "png";
    case SampleFormat::jpg:
      return "jpg";
  }
  return "";
}

std::optional<SampleFormat> find_sample_format(std::string_view name) {
  for (const SampleFormat format : {SampleFormat::raw, SampleFormat::png, SampleFormat::jpg}) {
    if (name == name_of(format)) return format;
  }
  return std::nullopt;
}

SampleFormat parse_sample_format(std::string_view name) {
  if (const auto format = find_sample_format(name)) return *format;
  throw Error(Errc::usage, "format \"" + std::string(name) + "\" is not one of raw, png, jpg");
}

SampleFormat format_of_masks(SampleFormat images) {
  return images == SampleFormat::raw ? SampleFormat::raw : SampleFormat::png;
}

std::string mask_extension(SampleFormat images) {
  return std::string("mask.") + name_of(format_of_masks(images));
}

std::string encode_pixels(const Image& pixels, SampleFormat format, int quality) {
  switch (format) {
    case SampleFormat::png:
      return encode_png(pixels);
    case SampleFormat::jpg:
      return encode_jpeg(pixels, quality);
    case SampleFormat::raw:
      break;
  }
  return pixels.packed();
}

std::string sample_key(FragmentId id, std::optional<std::uint64_t> position) {
  std::array<char, 32> key{};
  std::snprintf(key.data(), key.size(), "%012llu", static_cast<unsigned long long>(id));
  return position ? std::string(key.data()) + "-r" + std::to_string(*position) : key.data();
}

std::uint32_t fragment_class(const Catalog& catalog, FragmentId id) {
  const auto number = catalog.class_of(id);
  if (!number)
    throw Error(Errc::bad_input,
                "fragment " + std::to_string(id) + " was left out of the dataset and has no class");
  return *number;
}

std::uint64_t raw_bytes_of(const Catalog& catalog, const FragmentAddress& address) {
  const TileFrame frame = catalog.tiling(address.source).frame(address.tile);
  const SourceTable& sources = catalog.sources();
  return static_cast<std::uint64_t>(frame.width * frame.height * sources.channels(address.source) *
                                    sources.bits(address.source) / 8);
}

std::uint64_t mask_bytes_of(const Catalog& catalog, const FragmentAddress& address) {
  const TileFrame frame = catalog.tiling(address.source).frame(address.tile);
  return static_cast<std::uint64_t>(frame.width * frame.height);
}

void EncodedFragment::for_each_member(
    const std::function<void(const std::string&, std::string_view)>& visit) const {
  visit(name_of(format), picture);
  if (!mask.empty()) visit(mask_extension(format), mask);
  visit("cls", std::to_string(class_number));
  visit("json", description);
}

std::uint64_t EncodedFragment::bytes_in_tar() const {
  std::uint64_t all = 0;
  for_each_member(
      [&all](const std::string&, std::string_view bytes) { all += tar_bytes(bytes.size()); });
  return all;
}

void append_description(std::string& out, const Catalog& catalog, FragmentId id,
                        const FragmentAddress& address, const FragmentTexts& texts) {
  const SourceTable& sources = catalog.sources();
  const TileFrame frame = catalog.tiling(address.source).frame(address.tile);
  const auto number = [&out](std::string_view key, auto value) {
    char digits[20];
    out += key;
    out.append(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
  };
  number("{\"id\":", id);
  out.append(",\"class\":").append(texts.class_name);
  number(",\"source\":", address.source);
  if (catalog.has_groups()) number(",\"group\":", catalog.group_number(address.source));
  out.append(",\"split\":").append(texts.split);
  out.append(",\"angle\":").append(texts.angle);
  number(",\"row\":", address.tile.row);
  number(",\"column\":", address.tile.column);
  number(",\"width\":", frame.width);
  number(",\"height\":", frame.height);
  number(",\"channels\":", sources.channels(address.source));
  number(",\"bits\":", sources.bits(address.source));
  out.append(",\"pixels\":\"").append(texts.pixels).append("\"");
  if (!texts.picture.empty()) out.append(",\"picture\":\"").append(texts.picture).append("\"");
  if (!texts.mask.empty()) out.append(",\"mask\":\"").append(texts.mask).append("\"");
  out += '}';
}

EncodedFragment encode_fragment(const Catalog& catalog, FragmentId id, const std::string& key,
                                const Image& pixels, SampleFormat format, int quality,
                                const Image& mask) {
  EncodedFragment fragment{
      id, key, fragment_class(catalog, id), format, encode_pixels(pixels, format, quality), ""};
  if (!mask.empty()) fragment.mask = encode_pixels(mask, format_of_masks(format));
  fragment.description =
      describe_fragment(catalog, id, pixel_digest(pixels), format, fragment.picture,
                        mask.empty() ? "" : pixel_digest(mask));
  return fragment;
}

Image decode_fragment(const EncodedFragment& fragment) {
  const std::string what = fragment.key + ".json";
  const Json json = parse_json(fragment.description, what);
  const int bits = json_get_or<int>(json, "bits", 8, what);
  if (fragment.format != SampleFormat::raw)
    return ImageFile::from_bytes(fragment.picture).read(0, {.bits = bits});
  return Image::from_packed(fragment.picture, json_get<std::int64_t>(json, "width", what),
                            json_get<std::int64_t>(json, "height", what),
                            json_get<std::int64_t>(json, "channels", what), bits);
}

Image decode_mask(const std::string& bytes, SampleFormat images, std::int64_t width,
                  std::int64_t height) {
  if (images == SampleFormat::raw) return Image::from_packed(bytes, width, height, 1);
  const ImageFile file = ImageFile::from_bytes(bytes);
  if (const PageInfo page = file.info(0); page.width != width || page.height != height)
    throw Error(Errc::bad_input, "the mask has another size than its fragment");
  return file.read(0, {});
}

std::string digest_to_compare(const std::string& pixels, const std::string& mask) {
  return mask.empty() ? pixels : xxh3_128_hex(pixels + mask);
}

void add_fragment(TarWriter& tar, const EncodedFragment& fragment) {
  fragment.for_each_member([&](const std::string& extension, std::string_view bytes) {
    tar.add(fragment.key + "." + extension, bytes);
  });
}

std::string fragment_problem(const Catalog& catalog, FragmentId id, const std::string& key,
                             const EncodedFragment& fragment) {
  if (fragment.key != key) return "fragment " + fragment.key + " instead of " + key;
  if (catalog.class_of(id) != fragment.class_number)
    return "fragment " + key + " with the wrong class, " + std::to_string(fragment.class_number);
  const FragmentAddress at = catalog.locate(id);
  const TileFrame frame = catalog.tiling(at.source).frame(at.tile);
  std::string pixels;
  if (fragment.format == SampleFormat::raw) {
    const std::int64_t channels = catalog.sources().channels(at.source);
    const int bits = catalog.sources().bits(at.source);
    if (fragment.picture.size() != raw_bytes_of(catalog, at))
      return "fragment " + key + " with " + std::to_string(fragment.picture.size()) +
             " bytes of pixels, not the expected number";
    pixels = packed_pixel_digest(fragment.picture, frame.width, frame.height, channels, bits);
  } else {
    const Json json = parse_if_json(fragment.description);
    if (json.is_object() && json.contains("pixels") && json["pixels"].is_string())
      pixels = json["pixels"].get<std::string>();
  }
  std::string mask;
  try {
    if (!fragment.mask.empty())
      mask = pixel_digest(decode_mask(fragment.mask, fragment.format, frame.width, frame.height));
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return "fragment " + key + " with a damaged mask: " + error.what();
  }
  if (describe_fragment(catalog, id, pixels, fragment.format, fragment.picture, mask) ==
      fragment.description)
    return "";
  return "fragment " + key + " whose pixels or description are wrong (digests do not match)";
}

std::optional<EncodedFragment> SampleReader::next() {
  auto body = tar_.next();
  if (!body) return std::nullopt;
  const std::size_t dot = body->name.find('.');
  if (dot == std::string::npos)
    throw Error(Errc::bad_input, "sample: expected KEY.raw, .png or .jpg but found " + body->name);
  EncodedFragment fragment;
  fragment.key = body->name.substr(0, dot);
  const auto format = find_sample_format(std::string_view(body->name).substr(dot + 1));
  if (!format)
    throw Error(Errc::bad_input, "sample: expected KEY.raw, .png or .jpg but found " + body->name);
  fragment.format = *format;
  fragment.picture = std::move(body->data);
  std::optional<TarMember> second = tar_.next();
  if (second && second->name == fragment.key + "." + mask_extension(*format)) {
    fragment.mask = std::move(second->data);
    second = tar_.next();
  }
  const auto class_number =
      parse_integer(required_member(std::move(second), fragment.key + ".cls").data);
  if (!class_number || *class_number < 0 || *class_number > UINT32_MAX)
    throw Error(Errc::bad_input, "sample: " + fragment.key + ".cls is not a number");
  fragment.class_number = static_cast<std::uint32_t>(*class_number);
  fragment.description = required_member(tar_.next(), fragment.key + ".json").data;
  const auto id = parse_integer(std::string_view(fragment.key).substr(0, fragment.key.find('-')));
  if (!id || *id < 0)
    throw Error(Errc::bad_input, "sample: " + fragment.key + " is not a fragment id");
  fragment.id = static_cast<FragmentId>(*id);
  return fragment;
}

}  // namespace frag
