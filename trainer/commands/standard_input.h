// SPDX-License-Identifier: Apache-2.0
//
// Reads the requests of a command that stays. A stop signal ends the wait with Errc::interrupted.
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace frag::trainer {

// Without its line break. Absent at the end of the input.
std::optional<std::string> next_input_line();
// Fills all of `bytes`. Errc::bad_input if the input ends before.
void read_input(std::span<std::uint8_t> bytes);

}  // namespace frag::trainer
