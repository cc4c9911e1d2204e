# SPDX-License-Identifier: Apache-2.0
#
# Measures of predictions use numbers only, so they and their tests build without LibTorch.
frag_library(measures
  SOURCES evaluation/measures/assessment.cc evaluation/measures/assessment_json.cc
          evaluation/measures/assessment_text.cc evaluation/measures/bootstrap.cc
          evaluation/measures/calibration.cc evaluation/measures/class_intervals.cc
          evaluation/measures/probabilities.cc evaluation/measures/ranking.cc
          evaluation/measures/spread.cc evaluation/measures/votes.cc evaluation/measures/scores.cc
  USES records)

# The client of an aggregator. It does not link LibTorch: its tests run servers, whose threads have
# too small a stack for that.
frag_library(link O1
  SOURCES link/aggregator_link.cc link/heartbeat.cc link/retry_policy.cc
  USES rounds http_client)

# Shows a running job on a terminal.
frag_library(watching O1
  SOURCES watching/job_table.cc watching/job_view.cc watching/job_watch.cc
  USES link records)

# A work unit of BOINC, on a volunteer's machine and at the project.
frag_library(boinc O1
  SOURCES boinc/client_link.cc boinc/slot.cc
  USES base
  LIBRARIES pugixml::pugixml)
frag_library(bridge O1
  SOURCES bridge/boinc_project.cc bridge/bridge.cc bridge/folder.cc bridge/prepare.cc
          bridge/state.cc
  USES link)
frag_program(fragboinc SOURCES bridge/main.cc USES bridge cli records)

# Reads files of torch.save() without LibTorch, whose own reader is not safe with files from
# strangers.
frag_library(torch_file
  SOURCES pretrained/pickled_tensors.cc pretrained/torch_file.cc pretrained/unpickler.cc
  USES rounds
  LIBRARIES PkgConfig::LIBARCHIVE)

if(FRAG_TRAINER)
  # Turns fragments into batches.
  add_library(frag_batches STATIC
    settings/augmentation.cc data/batch.cc data/batch_feed.cc settings/class_weights.cc
    data/fragment_loader.cc data/fragment_set.cc settings/model_card.cc settings/module_file.cc
    settings/rank_place.cc settings/schedule.cc settings/texture_distribution.cc
    settings/training_sources.cc data/texture.cc)
  target_link_libraries(frag_batches PUBLIC frag_fetching frag_records
                                     PRIVATE frag_options frag_image opencv_core)
  target_include_directories(frag_batches PUBLIC ${CMAKE_SOURCE_DIR})
  frag_precompile(frag_batches)

  # Only these files include LibTorch's headers, which are slow to compile.
  add_library(frag_learning STATIC
    network/models/alexnet.cc network/models/convnext.cc network/models/efficientnet.cc
    network/models/inception.cc network/models/initial.cc network/models/joint_batch.cc
    network/models/layers.cc network/models/mobilenet.cc network/models/registry.cc
    network/models/resnet.cc network/models/script.cc network/models/script_writer.cc
    network/models/small.cc network/models/stages.cc network/models/tcnn.cc
    network/models/vgg.cc network/compute.cc network/linear_head.cc network/mixing.cc
    network/gradient_sums.cc network/group.cc network/joint_training.cc
    network/named_tensors.cc network/network.cc network/network_onnx.cc network/network_script.cc
    network/onnx/graph.cc network/onnx/module.cc network/onnx/operators.cc network/optimiser.cc
    network/activation.cc network/training.cc network/tuning.cc)
  target_link_libraries(frag_learning PUBLIC frag_batches frag_measures frag_rounds
                                      PRIVATE frag_options ${TORCH_LIBRARIES} onnx_proto
                                              ${CMAKE_DL_LIBS})
  target_compile_options(frag_learning PRIVATE $<$<CONFIG:Release>:-O1>)  # LibTorch computes
  if(FRAG_GLOO)
    target_sources(frag_learning PRIVATE network/group_gloo.cc network/rank_watch.cc)
    target_compile_definitions(frag_learning PRIVATE FRAG_GLOO USE_C10D_GLOO)
    target_link_libraries(frag_learning PRIVATE gloo)
  endif()
  target_precompile_headers(frag_learning PRIVATE
    <ATen/Functions.h> <torch/nn/module.h> <torch/types.h>)

  # Everything else: evaluations, runs, job files, the worker.
  add_library(frag_training STATIC
    data/ahead_reader.cc data/sample_reader.cc evaluation/baseline.cc evaluation/evaluation.cc
    evaluation/prediction_file.cc evaluation/warnings.cc jobs/final_weights.cc jobs/job_check.cc
    jobs/job_defaults.cc jobs/job_file.cc jobs/prepared_job.cc pretrained/pretrained.cc
    pretrained/timm.cc probing/features.cc probing/probe.cc predicting/class_map.cc
    predicting/class_outlines.cc predicting/geojson.cc
    predicting/picture.cc predicting/prediction.cc predicting/prediction_table.cc
    reporting/charts.cc reporting/measured_sections.cc reporting/run_record.cc
    reporting/run_report.cc reporting/settings_section.cc runs/checkpoint.cc
    runs/cross_validation.cc runs/fit.cc runs/fit_config.cc runs/fit_report.cc runs/fit_task.cc
    runs/fit_toml.cc runs/history.cc runs/run_folder.cc simulation/fleet.cc
    simulation/recommendation.cc simulation/sample_sizes.cc simulation/simulated_training.cc
    simulation/trade_table.cc simulation/variant.cc simulation/virtual_rounds.cc
    sweeping/sweep.cc sweeping/sweep_bag.cc sweeping/sweep_file.cc sweeping/sweep_plan.cc
    sweeping/sweep_record.cc sweeping/sweep_table.cc worker/class_shares.cc
    worker/elastic_pull.cc worker/evaluator.cc worker/file_task.cc worker/helper.cc
    worker/kept_optimiser.cc worker/lease_checks.cc worker/local_task.cc
    worker/local_training.cc worker/membership.cc worker/task_checkpoint.cc worker/task_key.cc
    worker/task_memory.cc worker/task_plan.cc worker/unsent_change.cc worker/worker.cc)
  target_link_libraries(frag_training PUBLIC frag_pages frag_cli frag_learning frag_torch_file
                                             frag_watching
                                      PRIVATE frag_options frag_image)
  frag_precompile(frag_training O1)

  # Commands that compute are a program of their own, because LibTorch is slow to load. fragtrain
  # starts it.
  frag_program(fragtrain-learn HELPER
    SOURCES commands/boinc.cc commands/eval.cc commands/export.cc commands/fit.cc commands/models.cc
            commands/predict.cc commands/probe.cc commands/report.cc
            commands/simulate.cc commands/submit.cc commands/sweep.cc commands/task.cc
            commands/up.cc commands/worker.cc commands/learn_main.cc commands/aggregator_options.cc
    USES training boinc cli image
    LIBRARIES c10)  # for c10::Error in commands/learn_main.cc
  target_include_directories(fragtrain-learn SYSTEM PRIVATE ${TORCH_INCLUDE_DIRS})

  frag_program(fragtrain
    SOURCES commands/control.cc commands/status.cc commands/main.cc commands/aggregator_options.cc
    USES watching cli)
  add_dependencies(fragtrain fragtrain-learn)
  file(RELATIVE_PATH learn_path /${CMAKE_INSTALL_BINDIR} /${FRAG_HELPER_DIR}/fragtrain-learn)
  target_compile_definitions(fragtrain PRIVATE FRAG_LEARN_PATH="${learn_path}")
endif()
