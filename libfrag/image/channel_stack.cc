// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/channel_stack.h"

#include <utility>

#include "libfrag/base/json.h"
#include "libfrag/image/vips_session.h"

namespace frag {
namespace {

constexpr const char* kStackSamples = "samples.raw";

std::string stack_attribute(const std::string& name, const std::string& value) {
  std::string text = " " + name + "=\"";
  for (const char letter : value) {
    const bool is_markup = letter == '<' || letter == '&' || letter == '"';
    text += is_markup ? "&#" + std::to_string(int{letter}) + ";" : std::string(1, letter);
  }
  return text + "\"";
}

int read_stack_rows(VipsRegion* region, void* /*sequence*/, void* samples, void* /*unused*/,
                    gboolean* /*stop*/) {
  const VipsRect& part = region->valid;
  const std::uint64_t pixel = VIPS_IMAGE_SIZEOF_PEL(region->im);
  try {
    for (int y = part.top; y < part.top + part.height; ++y) {
      static_cast<const FileReader*>(samples)->read_into(
          pixel * y * region->im->Xsize + pixel * part.left,
          reinterpret_cast<char*>(VIPS_REGION_ADDR(region, part.left, y)), pixel * part.width);
    }
    return 0;
  } catch (const Error& error) {
    vips_error("frag", "%s", error.what());
    return -1;
  }
}

// libvips writes a tall image as pages of equal height.
void save_stack(FileReader& samples, const StackShape& shape, const std::string& path) {
  const auto rows = shape.height * shape.pages * static_cast<std::int64_t>(shape.channels.size());
  const bool deep = shape.bits == 16;
  vips::VImage planes(vips_image_new());
  VipsImage* image = planes.get_image();
  vips_image_init_fields(image, static_cast<int>(shape.width), static_cast<int>(rows), 1,
                         deep ? VIPS_FORMAT_USHORT : VIPS_FORMAT_UCHAR, VIPS_CODING_NONE,
                         deep ? VIPS_INTERPRETATION_GREY16 : VIPS_INTERPRETATION_B_W, 1, 1);
  planes.set(VIPS_META_PAGE_HEIGHT, static_cast<int>(shape.height));
  planes.set(VIPS_META_IMAGEDESCRIPTION, ome_of_stack(shape).c_str());
  if (vips_image_pipelinev(image, VIPS_DEMAND_STYLE_FATSTRIP, nullptr) != 0 ||
      vips_image_generate(image, nullptr, read_stack_rows, nullptr, &samples, nullptr) != 0) {
    throw vips::VError();
  }
  planes.tiffsave(path.c_str(), vips::VImage::option()
                                    ->set("compression", VIPS_FOREIGN_TIFF_COMPRESSION_DEFLATE)
                                    ->set("bigtiff", shape.width * rows > (std::int64_t{1} << 30)));
}

}  // namespace

std::string ome_of_stack(const StackShape& shape) {
  const auto number = [](const char* name, auto value) {
    return stack_attribute(name, Json(value).dump());
  };
  std::string xml =
      R"(<?xml version="1.0" encoding="UTF-8"?>)"
      R"(<OME xmlns="http://www.openmicroscopy.org/Schemas/OME/2016-06"><Image ID="Image:0">)"
      R"(<Pixels ID="Pixels:0" DimensionOrder="XYZCT" SizeT="1")";
  xml += stack_attribute("Type", shape.bits == 16 ? "uint16" : "uint8") +
         number("SizeX", shape.width) + number("SizeY", shape.height) +
         number("SizeZ", shape.pages) + number("SizeC", shape.channels.size());
  if (shape.micrometres_per_pixel > 0) {
    xml += number("PhysicalSizeX", shape.micrometres_per_pixel) +
           number("PhysicalSizeY", shape.micrometres_per_pixel);
  }
  xml += ">";
  for (std::size_t i = 0; i < shape.channels.size(); ++i) {
    xml += "<Channel" + stack_attribute("ID", "Channel:0:" + std::to_string(i)) +
           stack_attribute("Name", shape.channels[i]) + R"( SamplesPerPixel="1"/>)";
  }
  return xml + "<TiffData/></Pixels></Image></OME>";
}

ChannelStack::ChannelStack(const std::filesystem::path& folder, StackShape shape)
    : folder_(folder), shape_(std::move(shape)), samples_(folder / kStackSamples) {
  const auto planes = shape_.pages * static_cast<std::int64_t>(shape_.channels.size());
  if (shape_.height * planes > VIPS_MAX_COORD) {
    throw Error(Errc::bad_input, "its channels and pages have more than " +
                                     std::to_string(VIPS_MAX_COORD) +
                                     " rows together; save them as one OME-TIFF");
  }
}

void ChannelStack::add_rows(const Image& band) {
  const auto bytes = static_cast<std::size_t>(band.width() * band.pixel_bytes());
  for (std::int64_t y = 0; y < band.height(); ++y)
    samples_.write({reinterpret_cast<const char*>(band.row(y)), bytes});
}

std::filesystem::path ChannelStack::finish() {
  samples_.flush();
  std::filesystem::path path = folder_ / "joined.ome.tif";
  start_vips();
  try {
    const VipsTurn turn(VipsTurn::Kind::shared);
    FileReader samples(folder_ / kStackSamples);
    save_stack(samples, shape_, path);
  } catch (const vips::VError& error) {
    throw Error(Errc::io, "write " + path.string() + first_complaint(error));
  }
  std::filesystem::remove(folder_ / kStackSamples);
  return path;
}

}  // namespace frag
