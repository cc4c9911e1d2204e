// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` has learned before it tunes the encoder, so that a command which continues
// the training need not choose and measure its heads again.
#pragma once

#include <filesystem>
#include <optional>
#include <span>

#include "trainer/auto/images/learned.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

// `key` stands for all that decides it, and `made` are its choices. The classifier is the
// one that the model's folder has, or is about to get.
void keep_first_stage(const std::filesystem::path& model, const std::string& key,
                      const Learned& learned, std::span<const Choice> made);

// Tells its choices. Absent if there is none with that key, or if the classifier is another one.
std::optional<Learned> kept_first_stage(const std::filesystem::path& model, const std::string& key,
                                        Items items);

}  // namespace frag::trainer
