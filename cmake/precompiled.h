// SPDX-License-Identifier: Apache-2.0
//
// The headers that the CMake option FRAG_PRECOMPILE compiles once for all translation units.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

// We use only ordered_json. But the library's literals, such as "1"_json, make g++ instantiate a
// parser for nlohmann::json in every unit, which takes a second. This stub has only what they use.
#if NLOHMANN_JSON_VERSION_MAJOR == 3 && NLOHMANN_JSON_VERSION_MINOR <= 12
template <>
class nlohmann::basic_json<> {
 public:
  using json_pointer = std::string;  // NOLINT(readability-identifier-naming)
  static basic_json parse(const char* first, const char* last);
};
#endif

#include <nlohmann/json.hpp>

static_assert(std::is_move_constructible_v<nlohmann::ordered_json>);  // instantiates the class
