# SPDX-License-Identifier: Apache-2.0
#
# Only the tests of nn include LibTorch's headers. The others use those in trainer/, as commands do.
# A program that starts a server must not load LibTorch, for which its threads have too little
# stack.
frag_test(trainer/evaluation USES trainer/evaluation CI metrics/region_sizes_test)
frag_test(trainer/distributed
  USES server/aggregator trainer/distributed
  UNITS boinc/  # its helpers have the names of others
  CI client/sites/faults_test)
if(NOT FRAG_TRAINER)
  return()
endif()

frag_test(trainer/data USES trainer/encoders)
frag_test(trainer/nn
  USES libfrag/rounds trainer/fit
  LIBRARIES ${TORCH_LIBRARIES} hwy::hwy
  WITHOUT kernels/blas_test
  CI inference_test models_learn_test)
if(NOT FRAG_TORCH)
  frag_test(trainer/nn NAME blas ONLY kernels/blas_test LIBRARIES frag_blas)
endif()
frag_test(trainer/encoders USES trainer/fit)
frag_test(trainer/prediction USES trainer/prediction)
frag_test(trainer/model USES trainer/fit LIBRARIES opencv_dnn CI export/onnx_test)
frag_test(trainer/fit USES trainer/fit)
frag_test(trainer/report USES trainer/report)
frag_test(trainer/study USES trainer/study CI statistics_test)
frag_test(trainer/grid USES trainer/grid CI simulation/one_node_test)
frag_test(trainer/auto USES trainer/auto WITHOUT prepare/ CI images/scratch/from_scratch_test)
frag_test(trainer/auto NAME prepare ONLY prepare/ USES libfrag/api server/mirror)
# It starts a mirror, so it takes only these objects: the library would bring LibTorch.
target_sources(prepare_test PRIVATE
  "$<FILTER:$<TARGET_OBJECTS:trainer_auto>,INCLUDE,[.]dir/.*prepare>")
frag_test(trainer/api USES trainer/api)
frag_test(trainer/federated USES trainer/federated)
