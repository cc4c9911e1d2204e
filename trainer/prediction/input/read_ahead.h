// SPDX-License-Identifier: Apache-2.0
//
// Decodes the next images while the network computes.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Receives a batch of images, and may free what they hold.
using VisitSome = std::function<void(std::span<Picture> pictures)>;

// Replaces PictureSource::read(). Instead of reading, it may return a call for the caller's thread.
using ReadFile = std::function<std::function<void()>(const PictureSource& source, std::size_t i,
                                                     const PictureSource::Visit& visit,
                                                     const PictureSource::LeftOut& left_out)>;

// Reads all of `sources` on another thread, at most one call of `visit` ahead. `visit` gets one
// image, or with `side_by_side` as many as fills_threads() says. It, `left_out` and `file_done`,
// which ends each file or source, run in order on this thread. An exception ends both threads.
void read_ahead(const std::vector<std::unique_ptr<PictureSource>>& sources, bool side_by_side,
                const VisitSome& visit, const PictureSource::LeftOut& left_out,
                const std::function<void()>& file_done, const ReadFile& read = {});

// An image of no more pixels cannot keep all threads busy with its own tiles.
inline constexpr std::int64_t kSmallPicture = 1 << 21;

// Calls work(i) for each image: in parallel for those of up to `most_pixels`, in turn for others.
void for_each_picture(std::span<const Picture> pictures,
                      const std::function<void(std::size_t)>& work,
                      std::int64_t most_pixels = kSmallPicture);

}  // namespace frag::trainer
