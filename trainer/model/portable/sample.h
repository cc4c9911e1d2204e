// SPDX-License-Identifier: Apache-2.0
//
// The image on which an exported graph is compared with its classifier.
#pragma once

#include <ATen/core/Tensor.h>

#include "trainer/model/classifier.h"
#include "trainer/model/portable/request.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer::portable {

// Returns the bits, channels and size of the page of `request.sample` that the recipe selects.
PageInfo page_of_sample(const PortableRequest& request, const Recipe& recipe);

// Returns the request's sample or a synthetic one as raw levels, [1, channels, height, width]; for
// a map, cut or mirrored to a tile. Errc::bad_input if it has other bits; errors as ImageFile.
at::Tensor sample_for(const PortableInput& input, const PortableRequest& request,
                      const ModelCard& card, const Recipe& recipe);

// Prepares raw `levels` as `predict` prepares a file that has the right pixel size already.
Picture picture_of_sample(const at::Tensor& levels, const PortableInput& input,
                          const ModelCard& card, Recipe recipe);

}  // namespace frag::trainer::portable
