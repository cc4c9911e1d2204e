# SPDX-License-Identifier: Apache-2.0
#
# A program outside of the project can find, link and use the installed package.
source "$FRAG_SOURCE_DIR/tests/programs/lib.sh"
cmake --install "$(dirname "$FRAG_BIN_DIR")" --prefix "$work/usr" --component development \
  >install.out
mkdir outside && cd outside
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(outside LANGUAGES CXX)
find_package(libfrag REQUIRED)
add_executable(outside main.cc)
target_link_libraries(outside PRIVATE frag::frag)
END
cat >main.cc <<'END'
#include <frag/dataset.h>
#include <frag/error.h>
#include <frag/fetch.h>

#include <iostream>

int main(int, char** arguments) try {
  const frag::Dataset dataset(arguments[1]);
  for (const frag::FragmentId id : dataset.draw({.count = 6, .seed = 1})) std::cout << id << "\n";
  frag::Fetcher({arguments[1]})
      .fetch({.spec = {.count = 6, .seed = 1}}, [](frag::FetchedFragment) {});
} catch (const frag::Error& error) {
  std::cerr << error.what() << "\n";
  return frag::exit_status(error.code());
}
END
if ! { cmake -S . -B build -DCMAKE_PREFIX_PATH="$work/usr" >configure.out &&
  cmake --build build >build.out; }; then
  cat configure.out build.out
  fail "the program does not build"
fi
frag synth images --size 200x160 --per-class 3 >/dev/null
frag cut images gels.frag --tile 64 --angles 0 >/dev/null
export PKG_CONFIG_PATH=$work/usr/lib/pkgconfig:$work/usr/lib/x86_64-linux-gnu/pkgconfig
flags=$(pkg-config --define-variable=prefix="$work/usr" --cflags --libs libfrag)
g++ -std=c++20 main.cc -o by_pkg_config $flags ||
  fail "the program does not build with pkg-config"
cmp <(./by_pkg_config gels.frag) <(build/outside gels.frag) ||
  fail "pkg-config gives another program"
diff <(build/outside gels.frag) <(frag sample gels.frag --count 6 --seed 1 --ids) ||
  fail "the ids differ from those of frag sample"
expect 4 build/outside nothing
