# SPDX-License-Identifier: Apache-2.0
#
# Finds LibTorch: Debian's, or with FRAG_TORCH that of the Python package torch. Sets
# TORCH_LIBRARIES and TORCH_INCLUDE_DIRS. If FRAG_GLOO is true, the target frag_gloo has what
# connects the processes of a distributed training. A program that may use a GPU links frag_gpus.
set(FRAG_TORCH "" CACHE PATH "Folder of the Python package torch, to use its LibTorch 2.x")
add_library(frag_gloo INTERFACE)
add_library(frag_gpus INTERFACE)
if(SKBUILD)  # pip has installed the package for this build
  execute_process(OUTPUT_VARIABLE FRAG_TORCH COMMAND_ERROR_IS_FATAL ANY COMMAND ${Python_EXECUTABLE}
    -c "from importlib import metadata
print(metadata.distribution('torch').locate_file('torch'), end='')")
endif()

if(NOT FRAG_TORCH)
  frag_package(libtorch-dev Torch)
  if(Torch_FOUND)
    # This repeats the compiler's default, but would make it refuse our precompiled headers.
    get_target_property(options torch INTERFACE_COMPILE_OPTIONS)
    list(FILTER options EXCLUDE REGEX "^-D_GLIBCXX_USE_CXX11_ABI=1$|NOTFOUND$")
    set_property(TARGET torch PROPERTY INTERFACE_COMPILE_OPTIONS ${options})
    # LibTorch 1.13 uses vector<IValue> before it defines IValue. Clang rejects that.
    target_compile_options(torch INTERFACE $<$<CXX_COMPILER_ID:Clang>:-includeATen/core/ivalue.h>)
  endif()
  # oneDNN's own CMake file would also ask for OpenCL and OpenMP.
  frag_plain_library(libdnnl-dev dnnl dnnl.hpp)
  find_path(FRAG_GLOO gloo/context.h)
  target_link_libraries(frag_gloo INTERFACE gloo)
  return()
endif()

if(NOT EXISTS ${FRAG_TORCH}/lib/libtorch_cpu.so)
  message(FATAL_ERROR "FRAG_TORCH=${FRAG_TORCH} has no LibTorch. This prints the folder:\n"
                      "  python -c 'import torch; print(torch.__path__[0])'")
endif()
# The package's own CMake files need CUDA's compiler, which its libraries do not.
add_library(c10 SHARED IMPORTED)
set_target_properties(c10 PROPERTIES IMPORTED_LOCATION ${FRAG_TORCH}/lib/libc10.so)
add_library(frag_torch INTERFACE)
set(TORCH_LIBRARIES frag_torch)
# Its headers, without those of Protocol Buffers: we link the system's library.
set(headers ${CMAKE_BINARY_DIR}/torch)
file(GLOB names RELATIVE ${FRAG_TORCH}/include ${FRAG_TORCH}/include/*)
list(FILTER names EXCLUDE REGEX "^google$")
file(REMOVE_RECURSE ${headers})
file(MAKE_DIRECTORY ${headers})
foreach(name IN LISTS names)
  file(CREATE_LINK ${FRAG_TORCH}/include/${name} ${headers}/${name} SYMBOLIC)
endforeach()
if(NOT EXISTS ${headers}/torch)  # conda-forge keeps them with those of other libraries
  find_path(FRAG_TORCH_HEADERS torch/library.h REQUIRED)
  set(headers ${FRAG_TORCH_HEADERS})
endif()
set(TORCH_INCLUDE_DIRS ${headers} ${headers}/torch/csrc/api/include)
target_include_directories(frag_torch SYSTEM INTERFACE ${TORCH_INCLUDE_DIRS})
target_link_libraries(frag_torch INTERFACE c10 ${FRAG_TORCH}/lib/libtorch_cpu.so)
# Nothing calls libtorch.so, but it brings the code for GPUs.
target_link_libraries(frag_gpus INTERFACE
  -Wl,--push-state,--no-as-needed ${FRAG_TORCH}/lib/libtorch.so -Wl,--pop-state)

# The package contains Gloo, but not its headers.
set(FRAG_GLOO ON)
foreach(header algorithm common/error context rendezvous/store transport/device)
  file(CONFIGURE OUTPUT gloo/gloo/${header}.h CONTENT "#include \"cmake/gloo_names.h\"\n")
endforeach()
target_include_directories(frag_gloo SYSTEM INTERFACE ${CMAKE_BINARY_DIR}/gloo)
