# SPDX-License-Identifier: Apache-2.0
#
# The pretended GPUs use internals of LibTorch 1.13, and a sanitizer must be the first library that
# a program loads. Without the library, the test says that it is skipped.
set(library "")
if(NOT FRAG_TORCH AND NOT FRAG_SANITIZE AND Torch_VERSION MATCHES "^1\\.")
  add_library(pretend_gpu MODULE pretend_gpu.cc)
  target_link_libraries(pretend_gpu PRIVATE frag_options ${TORCH_LIBRARIES})
  target_compile_options(pretend_gpu PRIVATE -O0)  # LibTorch computes
  add_library(preload_gpu MODULE preload.cc)
  target_link_libraries(preload_gpu PRIVATE frag_options ${CMAKE_DL_LIBS})
  target_compile_definitions(preload_gpu PRIVATE FRAG_PRETEND_GPU="$<TARGET_FILE:pretend_gpu>")
  add_dependencies(tests preload_gpu pretend_gpu)
  set(library $<TARGET_FILE:preload_gpu>)
endif()
frag_script_test("pretended GPUs" TIER release SCRIPT gpu_test.py ARGS ${library})
