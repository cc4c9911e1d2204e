// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/pixel_weights.h"

#include "libfrag/weights/weights_reader.h"
#include "trainer/fit/run_folder.h"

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

}  // namespace frag::trainer
