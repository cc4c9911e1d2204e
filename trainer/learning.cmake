# SPDX-License-Identifier: Apache-2.0
#
# The library frag_learning. Only its files include LibTorch's headers, which are slow to compile.
if(FRAG_TORCH)
  set(kernels network/kernels/by_libtorch.cc)
  add_library(frag_dnnl INTERFACE)
  add_library(frag_blas INTERFACE)
else()
  set(kernels
    network/kernels/attention.cc network/kernels/convolution.cc network/kernels/processor.cc)
  # Not a part of frag_learning, whose tests need the same roundings as Python's PyTorch.
  add_library(frag_blas OBJECT network/kernels/blas.cc)
  target_link_libraries(frag_blas PUBLIC frag_dnnl PRIVATE frag_options)
endif()
list(APPEND kernels network/kernels/tokens.cc)

add_library(frag_learning STATIC
  heads/attention.cc heads/bags.cc heads/ridge.cc heads/perceptron.cc heads/feature_space.cc
  automatic/heads/neighbour_map.cc
  heads/standardised.cc export/network_onnx.cc export/onnx/graph.cc export/onnx/layers.cc
  export/onnx/operators.cc export/scale_network.cc
  network/activation.cc network/compute.cc network/devices.cc network/inference.cc ${kernels}
  network/kernels/learning.cc network/models/batch_norm.cc network/models/fast.cc
  network/models/whitening.cc training/muon.cc
  network/models/alexnet.cc network/models/convnext.cc network/models/efficientnet.cc
  network/models/inception.cc network/models/initial.cc network/models/joint_batch.cc
  network/models/layers.cc network/models/mobilenet.cc network/models/registry.cc
  network/models/resnet.cc network/models/small.cc network/models/tcnn.cc
  network/models/transformer.cc network/models/transformer_block.cc network/models/vgg.cc
  network/named_tensors.cc network/network.cc ranks/gradient_sums.cc ranks/group.cc
  training/joint_training.cc training/mixing.cc training/optimiser.cc training/training.cc
  training/tuning.cc heads/logistic.cc heads/familiarity.cc network/models/depths.cc)
target_link_libraries(frag_learning PUBLIC frag_batches frag_measures frag_rounds
                                    PRIVATE frag_options frag_vectors ${TORCH_LIBRARIES} onnx_proto
                                            protobuf::libprotobuf frag_dnnl ${CMAKE_DL_LIBS})
target_compile_options(frag_learning PRIVATE $<$<CONFIG:Release>:-O1>)  # LibTorch computes
if(FRAG_GLOO)
  target_sources(frag_learning PRIVATE ranks/group_gloo.cc ranks/rank_watch.cc)
  target_compile_definitions(frag_learning PRIVATE FRAG_GLOO USE_C10D_GLOO)
  target_link_libraries(frag_learning PRIVATE frag_gloo)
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
  # No other file may use torch::jit; tests/probe/script_files_test.py reads this list.
  target_sources(frag_learning PRIVATE
    export/network_script.cc export/onnx/module.cc export/views_script.cc
    network/models/joint_script.cc network/models/script.cc network/models/script_writer.cc)
else()
  target_sources(frag_learning PRIVATE export/without_torchscript.cc)
endif()

target_precompile_headers(frag_learning PRIVATE
  <ATen/Functions.h> <torch/nn/module.h> <torch/types.h>)
