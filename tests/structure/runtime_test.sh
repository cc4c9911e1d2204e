#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
#   runtime_test.sh CMAKE COMPILER
#
# With cmake/FragRuntime.cmake, a program of our compiler runs with the system's older libstdc++.
# An rpath stands for a machine whose loader does not know the compiler's own library.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(probe CXX)
set(CMAKE_CXX_STANDARD 23)
include(${RULE} OPTIONAL)
add_executable(main main.cc)
END
cat >main.cc <<'END'
#include <format>
#include <iostream>
#include <stdexcept>
int main(int count, char**) try {
  throw std::runtime_error(std::format("{:.1f}", count / 2.0));
} catch (const std::exception& error) {
  std::cout << error.what();
}
END
for rule in none FragRuntime; do
  "$1" -B $rule -DCMAKE_CXX_COMPILER="$2" -DRULE="$FRAG_SOURCE_DIR/cmake/$rule.cmake" \
    -DCMAKE_EXE_LINKER_FLAGS="-Wl,-rpath,/usr/lib/$(uname -m)-linux-gnu"
  "$1" --build $rule
done
if none/main; then
  echo "SKIPPED: the system's libstdc++ is new enough for this compiler"
  exit 77
fi
[[ $(FragRuntime/main) == 0.5 ]]
