// SPDX-License-Identifier: Apache-2.0
//
// Saves the result of the first stage, so that a resumed fine-tuning need not repeat that stage.
#pragma once

#include <filesystem>
#include <optional>
#include <span>

#include "trainer/auto/images/learned.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {

// Saves `learned` and its choices `made` in the folder `model`, under a `key` that identifies all
// their inputs. The classifier itself is not saved: it must be the one that the folder gets.
void keep_first_stage(const std::filesystem::path& model, const std::string& key,
                      const Learned& learned, std::span<const Choice> made);

// Restores a first stage, and logs its choices. Absent if its key or the folder's model differs.
std::optional<Learned> kept_first_stage(const std::filesystem::path& model, const std::string& key,
                                        Items items);

}  // namespace frag::trainer
