// SPDX-License-Identifier: Apache-2.0
//
// Slurm's lists of machines. Pure function; any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag::trainer {

// The first name of a list such as "cpu7,gpu[3-5]" or "rack[1-2]-node[08,10-12]-ib"; nullopt if the
// list does not begin with one.
std::optional<std::string> first_host(std::string_view list);

}  // namespace frag::trainer
