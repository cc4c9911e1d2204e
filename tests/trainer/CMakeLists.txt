# SPDX-License-Identifier: Apache-2.0
#
# No test here includes LibTorch's headers. They use the headers in trainer/, as the commands do.
frag_test(trainer
  SOURCES data/batch_test.cc data/fragment_loader_test.cc data/fragment_set_test.cc
          data/input_match_test.cc data/sample_reader_test.cc data/texture_test.cc
          data/task_sample_test.cc network/fast_test.cc
          evaluation/baseline_test.cc evaluation/evaluation_test.cc export/onnx_test.cc
          jobs/job_check_test.cc jobs/job_file_test.cc jobs/prepared_job_test.cc
          jobs/simulation/one_node_test.cc jobs/simulation/recommendation_test.cc
          jobs/simulation/simulated_training_test.cc jobs/simulation/trade_table_test.cc
          jobs/simulation/variant_test.cc jobs/simulation/virtual_rounds_test.cc
          jobs/worker/class_shares_test.cc jobs/worker/evaluator_test.cc
          jobs/worker/local_task_test.cc jobs/worker/task_checkpoint_test.cc
          jobs/worker/task_memory_test.cc network/inference_test.cc network/models_learn_test.cc
          network/models_test.cc network/network_test.cc predicting/class_outlines_test.cc
          predicting/picture_groups_test.cc
          predicting/picture_test.cc runs/checkpoint_test.cc runs/cross_validation_test.cc
          runs/fit_report_test.cc runs/fit_test.cc runs/fit_toml_test.cc runs/history_test.cc
          reporting/report_test.cc reporting/reporting_test.cc runs/run_folder_test.cc
          jobs/simulation/kept_simulation_test.cc runs/sweeping/evolution_test.cc
          runs/sweeping/sweep_bag_test.cc
          runs/sweeping/sweep_file_test.cc runs/sweeping/sweep_plan_test.cc
          runs/sweeping/sweep_table_test.cc settings/augmentation_test.cc
          settings/model_card_test.cc settings/schedule_test.cc settings/seen_sources_test.cc
          training/loss_test.cc training/training_test.cc training/tuning_test.cc
          transfer/pretrained/pretrained_test.cc transfer/pretrained/torch_file_test.cc
          transfer/probing/probe_test.cc
  USES training test_support
  LIBRARIES opencv_dnn
  FULL network/inference_test.cc network/models_learn_test.cc export/onnx_test.cc)
if(NOT FRAG_TORCH)
  frag_test(blas SOURCES network/kernels/blas_test.cc USES base blas)
endif()
frag_test(automatic
  SOURCES automatic/budget_test.cc automatic/from_scratch_test.cc automatic/heads/selection_test.cc
          automatic/heads/neighbour_map_test.cc automatic/items_test.cc
          sites/lead/study_file_test.cc sites/numbers/summed_ridge_test.cc viewing/views_test.cc
          automatic/training/held_back_test.cc automatic/training/joining_test.cc
          automatic/training/training_plan_test.cc grid/part_sizes_test.cc
          heads/familiarity_test.cc counting/point_table_test.cc pixels/pixel_map_test.cc
          automatic/labelling/offers_test.cc
  USES sites test_support)
add_subdirectory(../gpu gpu)
