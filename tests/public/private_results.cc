// SPDX-License-Identifier: Apache-2.0
#include "tests/public/private_results.h"

#include <stdlib.h>

#include "libfrag/audit/check.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/image/formats/read.h"
#include "tests/support/support.h"

namespace frag::test {

ImageFolder::ImageFolder() {
  std::string name = (std::filesystem::temp_directory_path() / "frag-public-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) throw_errno("make", name);
  path_ = name;
  write_image_set(path_ / "images", 3, 4, 96, 80);
}

ImageFolder::~ImageFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

std::string private_id(const std::filesystem::path& dataset) {
  return DatasetFolder(dataset).catalog().id();
}

std::vector<std::uint64_t> private_draw(const std::filesystem::path& dataset,
                                        const SampleSpec& spec) {
  const DatasetFolder folder(dataset);
  const Sampler sampler(folder.catalog());
  const SampleList list = sampler.draw(spec);
  std::vector<std::uint64_t> ids;
  for (std::uint64_t i = 0; i < list.size(); ++i) ids.push_back(list.at(i));
  return ids;
}

std::vector<std::string> private_render(const std::filesystem::path& dataset,
                                        const std::vector<std::uint64_t>& ids) {
  const DatasetFolder folder(dataset);
  FragmentRenderer renderer(folder);
  std::vector<std::string> pixels;
  for (const std::uint64_t id : ids) pixels.push_back(renderer.render(id).packed());
  return pixels;
}

std::size_t private_findings(const std::filesystem::path& dataset) {
  return check(DatasetFolder(dataset)).findings.size();
}

std::string private_decode(const std::string& png) {
  const Image image = decode_image(png);
  return std::to_string(image.width()) + "x" + std::to_string(image.height()) + "x" +
         std::to_string(image.channels()) + "x" + std::to_string(image.bits()) + " " +
         image.packed();
}

}  // namespace frag::test
