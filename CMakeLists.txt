# SPDX-License-Identifier: Apache-2.0
#
# docs/explanation/architecture.md lists the modules in their order; a test compares the includes
# with it. FRAG_TRAINER=OFF builds frag, fragd and fragagg, without fragtrain and LibTorch.
cmake_minimum_required(VERSION 3.25)
project(libfrag VERSION 0.5.0 LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
if(DEFINED ENV{FRAG_CONDA})
  include(FragConda)
endif()

option(FRAG_TRAINER "Build fragtrain (needs LibTorch)" ON)
option(FRAG_PYTHON_PACKAGE "Build the Python package (needs pybind11)" OFF)
option(FRAG_TESTS "Build the tests" OFF)
option(FRAG_BENCHMARKS "Build the benchmarks" OFF)
option(FRAG_FUZZERS "Build the libFuzzer targets (needs clang)" OFF)
option(FRAG_PRECOMPILE "Precompile common headers (GCC)" OFF)
option(FRAG_WERROR "Treat warnings as errors" OFF)
set(FRAG_SANITIZE "" CACHE STRING "Sanitizers, for example address,undefined or thread")

include(GNUInstallDirs)
include(FragOptions)
include(FragPackages)
include(FragPrecompile)
include(FragLibrary)

add_subdirectory(libfrag)
add_subdirectory(tools)
add_subdirectory(server)
add_subdirectory(trainer)
if(FRAG_PYTHON_PACKAGE)
  add_subdirectory(python)
endif()
# Only the modules that print the version get it, so that a new version does not compile all again.
foreach(module base cli http_client image aggregator mirror site_numbers training)
  if(TARGET frag_${module})
    target_compile_definitions(frag_${module} PRIVATE FRAG_VERSION="${PROJECT_VERSION}")
  endif()
endforeach()
include(FragPackage)
if(SKBUILD)
  include(FragWheel)
endif()
if(FRAG_TESTS OR FRAG_BENCHMARKS OR FRAG_FUZZERS)
  enable_testing()
  add_subdirectory(tests)
endif()

install(DIRECTORY manifests/ DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/manifests)
install(FILES README.md LICENSE CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
