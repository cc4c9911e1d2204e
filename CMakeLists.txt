# SPDX-License-Identifier: Apache-2.0
#
# Each folder of libfrag/, server/ and trainer/ is a library; docs/explanation/architecture.md says
# what it does. FRAG_TRAINER=OFF builds all but fragtrain, and needs no LibTorch.
cmake_minimum_required(VERSION 4.4)
project(libfrag VERSION 0.8.0 LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
if(DEFINED ENV{FRAG_CONDA})
  include(FragConda)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "libfrag needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} is "
                      "${CMAKE_CXX_COMPILER_VERSION}. Remove ${CMAKE_BINARY_DIR}, and then put a "
                      "newer c++ first on the PATH, or conda/run before the command.")
endif()

# CI's compiler gives no warning, so there a warning can be an error for everybody. ./quickstart and
# ./check then need no separate builds. Other compilers have warnings that we have not seen.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID OS_PLATFORM)
set(FRAG_TESTED_COMPILER OFF)
if("${system};${CMAKE_CXX_COMPILER_ID};${CMAKE_CXX_COMPILER_VERSION}" MATCHES
   "^debian;12;x86_64;GNU;16[.]")
  set(FRAG_TESTED_COMPILER ON)
endif()

option(FRAG_TRAINER "Build fragtrain (needs LibTorch)" ON)
option(FRAG_PYTHON_PACKAGE "Build the Python package (needs pybind11)" OFF)
option(FRAG_TESTS "Build the tests" OFF)
option(FRAG_FUZZERS "Build the libFuzzer targets (needs clang)" OFF)
option(FRAG_PRECOMPILE "Precompile common headers (GCC)" OFF)
option(FRAG_WERROR "Treat warnings as errors" ${FRAG_TESTED_COMPILER})
set(FRAG_SANITIZE "" CACHE STRING "Sanitizers, for example address,undefined or thread")

if(FRAG_FUZZERS AND NOT FRAG_TRAINER)
  message(FATAL_ERROR "FRAG_FUZZERS needs FRAG_TRAINER, since some parsers belong to the trainer.")
endif()

if(FRAG_TESTS OR FRAG_FUZZERS)
  # Tests run in the Python that has Debian's numpy, OpenCV and torch, so the package must fit it.
  find_program(FRAG_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
  set(Python3_EXECUTABLE ${FRAG_PYTHON} CACHE FILEPATH "Python of the package")
endif()

include(GNUInstallDirs)
include(FragOptions)
include(FragRuntime)
include(FragPackages)
include(FragPrecompile)
include(FragLibrary)
# Only the libraries that print the version get it, so that a new one does not compile all again.
set(FRAG_VERSION_MACRO FRAG_VERSION="${PROJECT_VERSION}")

add_subdirectory(libfrag)
add_subdirectory(tools)
add_subdirectory(server)
add_subdirectory(trainer)
if(FRAG_PYTHON_PACKAGE)
  add_subdirectory(python)
endif()
include(FragPackage)
if(SKBUILD)
  include(FragWheel)
endif()
if(FRAG_TESTS OR FRAG_FUZZERS)
  enable_testing()
  add_subdirectory(tests EXCLUDE_FROM_ALL)  # the target `tests` builds them
endif()

install(DIRECTORY manifests/ DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/manifests)
install(FILES README.md LICENSE CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
