// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/ome.h"

#include <catch2/catch.hpp>

using namespace frag;

namespace {

std::string ome(const std::string& pixels, const std::string& inside = {}) {
  return "<?xml version=\"1.0\"?><OME xmlns=\"http://www.openmicroscopy.org/Schemas/OME/2016-06\" "
         "UUID=\"urn:uuid:1\"><Image ID=\"Image:0\" Name=\"first\"><Pixels " +
         pixels + ">" + inside + "</Pixels></Image></OME>";
}

double scale_of(const std::string& pixels) {
  const std::vector<OmeImage> images = read_ome(ome(pixels), 1, 1);
  REQUIRE(images.size() == 1);
  return images.front().micrometres_per_pixel;
}

// "channel/slice/time" of each directory.
std::string planes_of(const std::string& xml, std::uint32_t directories) {
  std::string text;
  for (const OmeImage& image : read_ome(xml, directories, 1)) {
    for (const OmePlane& plane : image.planes) {
      text += std::to_string(plane.directory) + ":" + std::to_string(plane.channel) + "/" +
              std::to_string(plane.slice) + "/" + std::to_string(plane.time) + " ";
    }
  }
  return text;
}

}  // namespace

TEST_CASE("OME lengths are read in every unit and spelling") {
  for (const char* unit : {"&#181;m", "&#xB5;m", "&#956;m", "\xc2\xb5m", "um", "micron"}) {
    INFO(unit);
    CHECK(scale_of(std::string("PhysicalSizeX='0.5' PhysicalSizeXUnit='") + unit + "'") ==
          Approx(0.5));
  }
  CHECK(scale_of("PhysicalSizeX=\"5\" PhysicalSizeXUnit=\"&#197;\"") == Approx(5e-4));
  CHECK(scale_of("PhysicalSizeX=\"50\" PhysicalSizeXUnit=\"pm\"") == Approx(5e-5));
  CHECK(scale_of("PhysicalSizeX=\"1e-3\" PhysicalSizeXUnit=\"mm\"") == Approx(1));
  CHECK(scale_of("PhysicalSizeX=\"2\" PhysicalSizeXUnit=\"pixel\"") == 0);
}

TEST_CASE("the height of a pixel counts like its width") {
  CHECK(scale_of("PhysicalSizeY=\"0.25\"") == Approx(0.25));
  CHECK(scale_of("PhysicalSizeX=\"0.25\" PhysicalSizeY=\"250\" PhysicalSizeYUnit=\"nm\"") ==
        Approx(0.25));
  CHECK(scale_of("PhysicalSizeX=\"0.25\" PhysicalSizeY=\"0.5\"") == 0);
}

TEST_CASE("elements of OME-XML may have a prefix") {
  const std::string xml =
      "<ome:OME xmlns:ome=\"x\"><ome:Image><ome:Pixels PhysicalSizeX=\"2\"/></ome:Image></ome:OME>";
  REQUIRE(read_ome(xml, 1, 1).size() == 1);
  CHECK(read_ome(xml, 1, 1).front().micrometres_per_pixel == Approx(2));
}

TEST_CASE("directories follow the order of dimensions") {
  const std::string sizes = "SizeC=\"2\" SizeZ=\"3\" SizeT=\"1\" DimensionOrder=";
  CHECK(planes_of(ome(sizes + "\"XYCZT\"", "<TiffData/>"), 6) ==
        "0:0/0/0 1:1/0/0 2:0/1/0 3:1/1/0 4:0/2/0 5:1/2/0 ");
  CHECK(planes_of(ome(sizes + "\"XYZCT\""), 6) ==
        "0:0/0/0 1:0/1/0 2:0/2/0 3:1/0/0 4:1/1/0 5:1/2/0 ");
}

TEST_CASE("TiffData places planes anywhere, and leaves out those in other files") {
  const std::string blocks =
      "<TiffData IFD=\"1\" FirstC=\"0\"/>"
      "<TiffData IFD=\"0\" FirstC=\"1\"><UUID>urn:uuid:1</UUID></TiffData>"
      "<TiffData IFD=\"0\" FirstC=\"2\"><UUID FileName=\"b.tif\">urn:uuid:2</UUID></TiffData>";
  CHECK(planes_of(ome("SizeC=\"3\"", blocks), 2) == "1:0/0/0 0:1/0/0 ");
}

TEST_CASE("a colour image is one channel") {
  const std::string channel = "<Channel SamplesPerPixel=\"3\" Name=\"TL\"/>";
  const std::vector<OmeImage> images = read_ome(ome("SizeC=\"3\"", channel), 1, 3);
  CHECK(images.front().channels == std::vector<std::string>{"TL"});
  CHECK(images.front().planes.size() == 1);
}

TEST_CASE("sizes that no file can have take no memory") {
  const std::string sizes =
      "SizeC=\"4000000000\" SizeZ=\"4000000000\" SizeT=\"4000000000\" SizeX=\"-1\"";
  const std::string blocks = "<TiffData IFD=\"0\" PlaneCount=\"4000000000\"/>";
  const std::vector<OmeImage> images = read_ome(ome(sizes, blocks + blocks), 5, 1);
  CHECK(images.front().planes.size() == 5);
  CHECK(images.front().channels.size() <= 4096);
}

TEST_CASE("other descriptions are not OME-XML") {
  for (const char* text : {"", "ImageJ=1.53t\nunit=OME\n", "<OME", "<a><OME/></a>", "OME < 3"})
    CHECK(read_ome(text, 1, 1).empty());
}
