// SPDX-License-Identifier: Apache-2.0
//
// Predictions for images as tables and as JSON. docs/scientists/predict.md describes the columns
// and the keys.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

// One row per image: image,class,probability,votes,fragments,unfamiliar,p_CLASS,... and, with
// shares, share_CLASS,...; then check.
std::string picture_header(const ModelCard& card, bool with_shares);
std::string picture_line(const PicturePrediction& prediction, const ModelCard& card,
                         const std::vector<double>& shares);
Json to_json(const PicturePrediction& prediction, const ModelCard& card);

// One row per fragment: image,angle,row,column,x,y,w,h,class,unfamiliar,p_CLASS,...,check.
// Coordinates are in the format of `frag pack --layout coordinates`.
std::string fragment_header(const ModelCard& card);
std::string fragment_lines(const Picture& picture, const PicturePrediction& prediction,
                           const ModelCard& card);

}  // namespace frag::trainer
