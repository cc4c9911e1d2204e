// SPDX-License-Identifier: Apache-2.0
//
// Detects folders that have a file for each channel of a field, by the marks in names that `frag
// cut` knows. `images` are the folder's sorted names. Pure functions.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace frag::trainer {

// If the files are channels of fields, throws Errc::bad_input that asks which one the model takes.
void require_whole_fields(const std::vector<std::string>& images);

// If the files are channels of fields, returns the channels' marks, the one with masks first. Empty
// if none has masks. If several have, throws Errc::bad_input that asks whose masks count.
std::vector<std::string> channels_of_masked_fields(
    const std::vector<std::string>& images,
    const std::function<bool(const std::string&)>& has_mask);

}  // namespace frag::trainer
