# SPDX-License-Identifier: Apache-2.0
#
# Language level, warnings and sanitizers: the INTERFACE target frag_options, which all targets of
# the project link privately.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # we have none, and a scanned file leaves the unity build
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/${CMAKE_INSTALL_BINDIR})
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

# Use ccache if it is installed. These settings let it reuse results in other checkouts, and with
# precompiled headers. Its cache is in ~/.cache/ccache.
find_program(FRAG_CCACHE ccache)
if(FRAG_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # ccache does not recognise GCC behind a script named c++, and would share no precompiled header.
  set(kind auto)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(kind gcc)
  endif()
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_COMPILERTYPE=${kind}
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      ${FRAG_CCACHE})
endif()

add_library(frag_options INTERFACE)
# Without contraction (fused multiply-add), machines round floating-point results in the same way.
# Results that must be equal everywhere use integers in any case.
target_compile_options(frag_options INTERFACE
  -pthread -ffp-contract=off
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion)
# Debian's packages are made of these objects, so every build has Debian's hardening.
target_compile_options(frag_options INTERFACE -fstack-protector-strong -Werror=format-security)
target_link_options(frag_options INTERFACE LINKER:-z,relro)
# Programs load only the libraries that they call.
target_link_options(frag_options INTERFACE -pthread LINKER:--as-needed)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # g++ reports false overlaps and overflows in the standard library, as in GCC bug 105651.
  target_compile_options(frag_options INTERFACE
    -Wno-restrict -Wno-stringop-overflow -Wno-array-bounds)
  # It suspects every function that takes a temporary, such as a key, and returns a reference.
  target_compile_options(frag_options INTERFACE -Wno-dangling-reference)
endif()
target_include_directories(frag_options INTERFACE
  ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/libfrag/include)
# Otherwise __FILE__ would make compiled files differ between checkouts.
target_compile_options(frag_options INTERFACE -fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
if(CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)  # a target is one unit, unless frag_units() divides it
  # This warning is about types in headers. In a unity build, it takes every source for a header.
  target_compile_options(frag_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  # Below 1 GiB, g++ need not collect garbage.
  target_compile_options(frag_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1048576>)
endif()
# Static libraries may become part of a shared one, such as the Python module.
if(NOT FRAG_SANITIZE)
  target_compile_options(frag_options INTERFACE -fPIC -fno-semantic-interposition)
endif()
if(FRAG_WERROR)
  target_compile_options(frag_options INTERFACE -Werror)
endif()
if(FRAG_SANITIZE)
  # g++ gives false warnings about the code that sanitizers insert.
  target_compile_options(frag_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  target_compile_options(frag_options INTERFACE
    -fsanitize=${FRAG_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  if(FRAG_SANITIZE MATCHES "undefined")
    # These checks at every use of a pointer cost up to 40 % of g++'s time. AddressSanitizer finds
    # null pointers anyway, and the preset asan (clang) checks alignment.
    target_compile_options(frag_options INTERFACE
      $<$<CXX_COMPILER_ID:GNU>:-fno-sanitize=null,alignment>)
  endif()
  # Without relocations, large instrumented programs start faster.
  target_compile_options(frag_options INTERFACE -fno-pie)
  target_link_options(frag_options INTERFACE -fsanitize=${FRAG_SANITIZE} -no-pie)
endif()
