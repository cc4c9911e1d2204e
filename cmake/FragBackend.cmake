# SPDX-License-Identifier: Apache-2.0
#
# Which sources of the trainer fit the LibTorch that was found. Sets FRAG_NN_WITHOUT and
# FRAG_MODEL_WITHOUT to those that do not, and adds the target frag_blas.

# Programs link frag_blas by themselves, because tests need the roundings of Python's PyTorch.
set(FRAG_NN_WITHOUT kernels/blas)
if(FRAG_TORCH)  # its own oneDNN cannot share a process with a second one
  list(APPEND FRAG_NN_WITHOUT kernels/attention kernels/convolution kernels/processor)
  add_library(frag_dnnl INTERFACE)
  add_library(frag_blas INTERFACE)
else()
  list(APPEND FRAG_NN_WITHOUT kernels/by_libtorch)
  add_library(frag_blas OBJECT ${PROJECT_SOURCE_DIR}/trainer/nn/kernels/blas.cc)
  target_link_libraries(frag_blas PUBLIC frag_dnnl PRIVATE frag_options)
endif()

if(FRAG_GLOO)
  target_compile_definitions(frag_gloo INTERFACE FRAG_GLOO USE_C10D_GLOO)
else()
  set_property(TARGET frag_gloo PROPERTY INTERFACE_LINK_LIBRARIES "")
  list(APPEND FRAG_NN_WITHOUT data_parallel/group_gloo data_parallel/rank_watch)
endif()

list(TRANSFORM TORCH_INCLUDE_DIRS APPEND /torch/csrc/jit/serialization/import.h
     OUTPUT_VARIABLE script_headers)
set(has_torchscript OFF)
foreach(header IN LISTS script_headers)
  if(EXISTS ${header})
    set(has_torchscript ON)
  endif()
endforeach()
option(FRAG_TORCHSCRIPT "Run and export TorchScript modules" ${has_torchscript})
if(FRAG_TORCHSCRIPT AND NOT has_torchscript)
  message(FATAL_ERROR "This LibTorch has no TorchScript. Configure with -DFRAG_TORCHSCRIPT=OFF.")
elseif(FRAG_TORCHSCRIPT)
  set(FRAG_MODEL_WITHOUT export/without_torchscript)
else()
  # No other file may use torch::jit; tests/probe/script_files_test.py reads these lists.
  list(APPEND FRAG_NN_WITHOUT models/joint_script models/script models/script_writer)
  set(FRAG_MODEL_WITHOUT export/network_script export/onnx/module export/program_script
                         export/views_script)
endif()
