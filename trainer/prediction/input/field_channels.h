// SPDX-License-Identifier: Apache-2.0
//
// Notices that a folder has a file for each channel of a field, by the marks that `frag cut` knows.
// `images` are its sorted names. Pure functions.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace frag::trainer {

// For a model that takes one file: throws the question which channel that is, as Errc::bad_input.
void require_whole_fields(const std::vector<std::string>& images);

// The marks of the channels, if only one of them has masks. That one comes first. If several have,
// it throws a question too.
std::vector<std::string> channels_of_masked_fields(
    const std::vector<std::string>& images,
    const std::function<bool(const std::string&)>& has_mask);

}  // namespace frag::trainer
