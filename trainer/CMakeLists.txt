# SPDX-License-Identifier: Apache-2.0
#
# One library per folder, from the lowest to the highest. cmake/FragLibrary.cmake explains the
# words.

# ---- Without LibTorch: the Python package, fragboinc and fragd link these too ----

frag_library(trainer/data
  USES libfrag/fetch libfrag/rounds
  LIBRARIES opencv_core TBB::tbb
  O3 augmentation batch fragment_set texture settings/texture_distribution)

frag_library(trainer/evaluation
  USES libfrag/cli trainer/data
  O3 metrics/bootstrap metrics/calibration metrics/neighbours metrics/probabilities metrics/ranking
     metrics/scores metrics/shares verdict/association verdict/marks)

file(RELATIVE_PATH learn_path /${CMAKE_INSTALL_BINDIR} /${FRAG_HELPER_DIR}/fragtrain-learn)
set(license_table ${CMAKE_SOURCE_DIR}/python/wheel/licenses.csv)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${license_table})
file(STRINGS ${license_table} licenses)
list(JOIN licenses " " licenses)
frag_library(trainer/distributed
  USES libfrag/secure_aggregation trainer/evaluation
  LIBRARIES pugixml::pugixml
  DEFINITIONS FRAG_LEARN_PATH="${learn_path}" FRAG_LICENSES="${licenses}"
  # fragtrain and fragboinc load no image libraries, and the Python package no ciphers.
  UNITS client/sites/ client/,status/,boinc/,service/
  WITHOUT boinc/bridge/main)
frag_program(fragboinc trainer/distributed ONLY boinc/bridge/main USES trainer/distributed)

if(NOT FRAG_TRAINER)
  return()
endif()

# ---- Without LibTorch, but only for fragtrain ----

frag_library(trainer/prediction
  USES libfrag/operations libfrag/report trainer/evaluation
  LIBRARIES opencv_core opencv_imgproc
  DEFINITIONS ${FRAG_VERSION_MACRO}
  O3 output/channel_pictures pixel_map planes)

frag_library(trainer/study USES trainer/prediction
  LIBRARIES PkgConfig::RE2 TBB::tbb
  DEFINITIONS ${FRAG_VERSION_MACRO})

frag_program(fragtrain-measure trainer/commands HELPER
  ONLY count measure measure_main prediction_command study
  USES trainer/study)

# ---- With LibTorch. Its headers are slow to compile, so only nn and model include them. ----

include(FragBackend)
include(FragUnused)
frag_library(trainer/nn
  USES trainer/evaluation
  LIBRARIES ${TORCH_LIBRARIES} ${CMAKE_DL_LIBS} frag_dnnl frag_gloo hwy::hwy
  O3 kernels/simd/
  WITHOUT ${FRAG_NN_WITHOUT})
frag_per_instruction_set(nn/kernels/simd/norm_loops.cc nn/kernels/simd/pooling.cc
                         nn/kernels/simd/token_loops.cc nn/kernels/simd/winograd_loops.cc)
if(FRAG_SANITIZE)
  target_compile_definitions(trainer_nn_O3 PRIVATE FRAG_SANITIZED)
endif()

frag_library(trainer/encoders
  USES trainer/nn
  LIBRARIES PkgConfig::LIBARCHIVE
  O3 checkpoints/stored_tensors)

frag_library(trainer/model
  USES trainer/encoders trainer/prediction
  LIBRARIES ${TORCH_LIBRARIES} onnx_proto opencv_core opencv_imgproc protobuf::libprotobuf
  O3 pixels/box_maps pixels/class_looks pixels/filters pixels/patch_map
     pixels/pixel_familiarity pixels/pixel_mapping
  UNITS heads/,export/ portable/  # a change of the others need not compile LibTorch's headers
  WITHOUT ${FRAG_MODEL_WITHOUT})

frag_library(trainer/fit USES trainer/model DEFINITIONS ${FRAG_VERSION_MACRO})

frag_library(trainer/report USES trainer/fit DEFINITIONS ${FRAG_VERSION_MACRO})

frag_library(trainer/grid USES trainer/distributed trainer/report)

# The test of prepare/ links that unit alone.
frag_library(trainer/auto USES trainer/grid UNITS prepare/,plan/choices)

# c10 for c10::Error, and for the version of LibTorch.
frag_library(trainer/api USES trainer/auto LIBRARIES c10 DEFINITIONS ${FRAG_VERSION_MACRO})
target_include_directories(trainer_api SYSTEM PRIVATE ${TORCH_INCLUDE_DIRS})

frag_library(trainer/federated
  USES trainer/auto
  LIBRARIES opencv_core
  DEFINITIONS ${FRAG_VERSION_MACRO}
  O3 statistics/moments statistics/summed_change)

# LibTorch takes most of a second to load, so commands with networks are a program of their own,
# which fragtrain starts.
frag_program(fragtrain-learn trainer/commands HELPER
  WITHOUT control count job_watch main measure measure_main status study
  USES trainer/api trainer/federated
  LIBRARIES frag_blas frag_gpus)
frag_skip_unused(fragtrain-learn)
if(FRAG_SANITIZE)
  target_compile_definitions(fragtrain-learn PRIVATE FRAG_SANITIZED)
endif()

frag_program(fragtrain trainer/commands
  ONLY aggregator_options control job_watch main status
  USES trainer/distributed)
include(Outline)
frag_embed_outline(fragtrain learn_outline fragtrain-learn)
frag_embed_outline(fragtrain measure_outline fragtrain-measure)
target_compile_definitions(fragtrain PRIVATE FRAG_LEARN_PATH="${learn_path}")

set(units distributed/service)
configure_file(${units}/fragtrain-worker.service.in system/fragtrain-worker.service @ONLY)
configure_file(${units}/fragtrain-worker.user.service.in user/fragtrain-worker.service @ONLY)
foreach(scope system user)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${scope}/fragtrain-worker.service
          DESTINATION lib/systemd/${scope})
endforeach()
