// SPDX-License-Identifier: Apache-2.0
//
// Decodes the next image while the network computes.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "trainer/predicting/picture.h"

namespace frag::trainer {

// Reads all of `sources` on another thread, at most one image ahead. Calls the functions on this
// thread, in order, as PictureSource::read() would; `file_done` follows each file or source. An
// exception on either thread ends both.
void read_ahead(const std::vector<std::unique_ptr<PictureSource>>& sources,
                const PictureSource::Visit& visit, const PictureSource::LeftOut& left_out,
                const std::function<void()>& file_done);

}  // namespace frag::trainer
