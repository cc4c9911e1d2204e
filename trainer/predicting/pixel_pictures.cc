// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/pixel_pictures.h"

#include <vector>

#include "libfrag/weights/weights_reader.h"
#include "trainer/runs/run_folder.h"

namespace frag::trainer {

bool classifies_pixels(const std::filesystem::path& path) {
  try {
    return rounds::WeightsReader(is_directory(path) ? path / "weights.safetensors" : path)
        .layout()
        .card.contains("pixels");
  } catch (const Error&) {
    return false;
  }
}

PixelClassifier open_pixel_classifier(const std::filesystem::path& path,
                                      std::optional<Precision> precision) {
  PixelClassifier classifier =
      pixel_classifier_of(rounds::read_weights(load_weights(path)), path.string());
  if (classifier.encoder) classifier.encoder->pack(precision);
  return classifier;
}

void for_each_picture(std::span<const Picture> pictures,
                      const std::function<void(std::size_t)>& work) {
  constexpr std::int64_t kSmallPicture = 1 << 21;
  std::vector<std::size_t> small;
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    const Tiling& tiling = pictures[i].tiling;
    tiling.width() * tiling.height() <= kSmallPicture ? small.push_back(i) : work(i);
  }
  side_by_side(small.size(), [&](std::size_t i) { work(small[i]); });
}

}  // namespace frag::trainer
