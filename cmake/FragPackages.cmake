# SPDX-License-Identifier: Apache-2.0
#
# Finds all third-party libraries. docs/explanation/architecture.md lists which module may use
# which.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(simdjson REQUIRED)
find_package(pugixml REQUIRED)
find_package(CLI11 REQUIRED)
find_package(TBB REQUIRED)
find_package(hwy CONFIG REQUIRED)
find_package(OpenCV REQUIRED COMPONENTS core imgproc features2d flann)
find_package(SQLite3 REQUIRED)
find_package(CURL REQUIRED)
pkg_check_modules(GLIB REQUIRED IMPORTED_TARGET glib-2.0)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(VIPS REQUIRED IMPORTED_TARGET vips-cpp)
pkg_check_modules(TURBOJPEG REQUIRED IMPORTED_TARGET libturbojpeg)
pkg_check_modules(LIBTIFF REQUIRED IMPORTED_TARGET libtiff-4>=4.5)
pkg_check_modules(OPENJPEG REQUIRED IMPORTED_TARGET libopenjp2)
pkg_check_modules(LIBDEFLATE REQUIRED IMPORTED_TARGET libdeflate)
pkg_check_modules(LIBARCHIVE REQUIRED IMPORTED_TARGET libarchive)
pkg_check_modules(LIBPNG REQUIRED IMPORTED_TARGET libpng)

# Debian's CivetWeb has no usable package file.
find_path(CIVETWEB_INCLUDE_DIR civetweb.h REQUIRED)
find_library(CIVETWEB_LIBRARY civetweb REQUIRED)
add_library(frag_civetweb INTERFACE)
target_include_directories(frag_civetweb SYSTEM INTERFACE ${CIVETWEB_INCLUDE_DIR})
target_link_libraries(frag_civetweb INTERFACE ${CIVETWEB_LIBRARY})

# libcsv comes without a package file of any kind.
find_path(LIBCSV_INCLUDE_DIR csv.h REQUIRED)
find_library(LIBCSV_LIBRARY csv REQUIRED)
add_library(frag_csv INTERFACE)
target_include_directories(frag_csv SYSTEM INTERFACE ${LIBCSV_INCLUDE_DIR})
target_link_libraries(frag_csv INTERFACE ${LIBCSV_LIBRARY})

set(FRAG_TORCH "" CACHE PATH "Folder of the Python package torch, to use its LibTorch 2.x")
# Gloo connects the processes of a distributed training. The Python package lacks its headers.
find_path(FRAG_GLOO gloo/context.h)
if(FRAG_TORCH)
  set(FRAG_GLOO OFF)
endif()
if(FRAG_TRAINER AND FRAG_TORCH)
  # The package's own CMake files need CUDA's compiler, which its libraries do not.
  add_library(c10 SHARED IMPORTED)
  set_target_properties(c10 PROPERTIES IMPORTED_LOCATION ${FRAG_TORCH}/lib/libc10.so)
  add_library(frag_torch INTERFACE)
  target_include_directories(frag_torch SYSTEM INTERFACE
    ${FRAG_TORCH}/include ${FRAG_TORCH}/include/torch/csrc/api/include)
  # Nothing calls libtorch.so, but it brings the code for GPUs.
  target_link_libraries(frag_torch INTERFACE c10 ${FRAG_TORCH}/lib/libtorch_cpu.so
    "-Wl,--no-as-needed,${FRAG_TORCH}/lib/libtorch.so,--as-needed")
  get_target_property(TORCH_INCLUDE_DIRS frag_torch INTERFACE_INCLUDE_DIRECTORIES)
  set(TORCH_LIBRARIES frag_torch)
elseif(FRAG_TRAINER)
  find_package(Torch REQUIRED)
  # LibTorch 1.13 uses vector<IValue> before it defines IValue. In C++20, clang rejects that.
  target_compile_options(torch INTERFACE $<$<CXX_COMPILER_ID:Clang>:-includeATen/core/ivalue.h>)
endif()
if(FRAG_TRAINER)
  # Its own CMake file would also ask for OpenCL and OpenMP.
  find_library(FRAG_ONEDNN dnnl REQUIRED)
  find_package(Protobuf REQUIRED)
  find_package(ONNX CONFIG REQUIRED)
endif()
