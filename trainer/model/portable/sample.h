// SPDX-License-Identifier: Apache-2.0
//
// The image on which an exported graph is compared with its classifier.
#pragma once

#include <ATen/core/Tensor.h>

#include "trainer/model/classifier.h"
#include "trainer/model/portable/request.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer::portable {

// The bits of the request's sample: 8 or 16.
PageInfo page_of_sample(const PortableRequest& request, const Recipe& recipe);

// Raw levels for that input. For a map, an image is cut or mirrored to the size of a tile.
// Errc::bad_input if it has other bits; errors as ImageFile.
at::Tensor sample_for(const PortableInput& input, const PortableRequest& request,
                      const ModelCard& card, const Recipe& recipe);

// What `predict` makes of such levels, if they have the right pixel size.
Picture picture_of_sample(const at::Tensor& levels, const PortableInput& input,
                          const ModelCard& card, Recipe recipe);

}  // namespace frag::trainer::portable
