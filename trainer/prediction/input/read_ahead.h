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

// It may free what they hold.
using VisitSome = std::function<void(std::span<Picture> pictures)>;

// Stands in for PictureSource::read(). Instead of reading, it may return a call for the other
// thread.
using ReadFile = std::function<std::function<void()>(const PictureSource& source, std::size_t i,
                                                     const PictureSource::Visit& visit,
                                                     const PictureSource::LeftOut& left_out)>;

// Reads all of `sources` on another thread, at most one call of `visit` ahead. That gets one image,
// or with `side_by_side` as many as fills_threads() says. Calls the functions on this thread;
// `left_out` and `file_done`, which ends each file or source, follow the images before them. An
// exception on either thread ends both.
void read_ahead(const std::vector<std::unique_ptr<PictureSource>>& sources, bool side_by_side,
                const VisitSome& visit, const PictureSource::LeftOut& left_out,
                const std::function<void()>& file_done, const ReadFile& read = {});

// An image of no more pixels cannot keep all threads busy with its own tiles.
inline constexpr std::int64_t kSmallPicture = 1 << 21;

// Calls work(i) for each image: side by side for those of up to `most_pixels`, and in turn for the
// others.
void for_each_picture(std::span<const Picture> pictures,
                      const std::function<void(std::size_t)>& work,
                      std::int64_t most_pixels = kSmallPicture);

}  // namespace frag::trainer
