# SPDX-License-Identifier: Apache-2.0
#
# Measures of predictions use numbers only, so they and their tests build without LibTorch.
frag_library(measures
  SOURCES evaluation/measures/assessment.cc evaluation/measures/assessment_json.cc
          evaluation/measures/assessment_text.cc evaluation/measures/bootstrap.cc
          evaluation/measures/calibration.cc evaluation/measures/shares.cc
          evaluation/measures/neighbours.cc evaluation/measures/probabilities.cc
          evaluation/measures/ranking.cc evaluation/measures/scores.cc evaluation/measures/spread.cc
          evaluation/measures/votes.cc evaluation/measures/point_count.cc
  USES records)

# What held-out predictions mean: in words.
frag_library(verdict
  SOURCES evaluation/verdict/association.cc evaluation/verdict/estimate.cc
          evaluation/verdict/class_rates.cc evaluation/verdict/giveaways.cc
          evaluation/verdict/verdict_figures.cc evaluation/verdict/verdict.cc
          evaluation/verdict/verdict_records.cc evaluation/verdict/verdict_text.cc
          evaluation/verdict/wording.cc evaluation/verdict/answerable.cc
          evaluation/verdict/marks.cc evaluation/verdict/trial.cc
          evaluation/verdict/pixel_records.cc evaluation/verdict/pixel_verdict.cc
          evaluation/verdict/pixel_wording.cc
  USES measures cli)

# The files of a point count.
frag_library(counting O1
  SOURCES counting/point_record.cc counting/point_table.cc
  USES labels measures)

# Our own loops for training, without LibTorch.
set(per_instruction_set
    network/vectors/norm_loops.cc network/vectors/pooling.cc network/vectors/winograd_loops.cc
    network/vectors/token_loops.cc)
set_source_files_properties(${per_instruction_set} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
frag_library(vectors
  SOURCES ${per_instruction_set} network/vectors/filter_order.cc network/vectors/norm.cc
          network/vectors/winograd.cc
  LIBRARIES hwy::hwy)
if(FRAG_SANITIZE)
  target_compile_definitions(frag_vectors PRIVATE FRAG_SANITIZED)
endif()

# The client of an aggregator. It does not link LibTorch: its tests run servers, whose threads have
# too small a stack for that.
frag_library(link O1
  SOURCES jobs/link/aggregator_link.cc jobs/link/heartbeat.cc jobs/link/job_start.cc
          jobs/link/retry_policy.cc
  USES rounds http_client)

# Keeps a worker in service.
frag_library(standing O1 SOURCES jobs/standing/leave.cc jobs/standing/standing.cc USES base)

# Shows a running job on a terminal.
frag_library(watching O1
  SOURCES jobs/watching/job_news.cc jobs/watching/job_table.cc jobs/watching/job_view.cc
          jobs/watching/job_watch.cc
  USES link records)

# Jobs of sites, apart from images and networks.
frag_library(sites_link O1
  SOURCES sites/link/asker.cc sites/link/attendant.cc sites/link/sites_link.cc
          sites/link/pulse.cc sites/link/sites_table.cc
  USES link records sums)
frag_library(site_numbers
  SOURCES sites/numbers/floor_folds.cc sites/numbers/moments.cc sites/numbers/summed_change.cc
          sites/numbers/tally.cc sites/site_task.cc
  USES dataset rounds sums verdict
  LIBRARIES opencv_core)

# A work unit of BOINC, on a volunteer's machine and at the project.
frag_library(boinc O1
  SOURCES jobs/boinc/absent_library.cc jobs/boinc/client_link.cc jobs/boinc/slot.cc
  USES base
  LIBRARIES pugixml::pugixml)
frag_library(bridge O1
  SOURCES jobs/bridge/app_version.cc jobs/bridge/application.cc jobs/bridge/boinc_project.cc
          jobs/bridge/bridge.cc jobs/bridge/folder.cc jobs/bridge/notices.cc jobs/bridge/pack.cc
          jobs/bridge/prepare.cc jobs/bridge/shared_object.cc jobs/bridge/state.cc
          jobs/bridge/task_libraries.cc
  USES link
  LIBRARIES pugixml::pugixml)
file(RELATIVE_PATH learn_path /${CMAKE_INSTALL_BINDIR} /${FRAG_HELPER_DIR}/fragtrain-learn)
set(license_table ${CMAKE_SOURCE_DIR}/python/wheel/licenses.csv)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${license_table})
file(STRINGS ${license_table} licenses)
list(JOIN licenses " " licenses)
target_compile_definitions(frag_bridge PRIVATE
  FRAG_LEARN_PATH="${learn_path}" FRAG_LICENSES="${licenses}")
frag_program(fragboinc SOURCES jobs/bridge/main.cc USES bridge cli records)

# Models by name, and what their folders say.
frag_library(transformer_shape O1 SOURCES settings/transformer_shape.cc USES base)
frag_library(hub O1
  SOURCES transfer/hub/hub.cc transfer/hub/hub_cache.cc transfer/hub/hub_download.cc
          transfer/hub/hub_environment.cc transfer/hub/hub_folder.cc transfer/hub/hub_listing.cc
  USES transformer_shape http_client)

# Reads the weights of other programs without LibTorch, whose own reader is not safe with files from
# strangers.
frag_library(torch_file
  SOURCES transfer/pretrained/foreign_safetensors.cc transfer/pretrained/pickled_tensors.cc
          transfer/pretrained/stored_tensors.cc transfer/pretrained/torch_file.cc
          transfer/pretrained/transformer_weights.cc transfer/pretrained/unpickler.cc
  USES hub weights
  LIBRARIES PkgConfig::LIBARCHIVE)

# Where the ranks of a training meet.
frag_library(meeting O1
  SOURCES ranks/addresses.cc settings/host_list.cc settings/rank_place.cc
  USES base)

# The data of `fragtrain auto`, without LibTorch.
frag_library(preparing O1
  SOURCES automatic/choices.cc automatic/preparing.cc automatic/preparing_groups.cc
          automatic/preparing_images.cc automatic/model_dataset.cc
  USES fetching surveying)

# Turns fragments into batches.
frag_library(batches
  SOURCES data/batch.cc data/batch_feed.cc data/data_card.cc data/dyes.cc data/fragment_loader.cc
          data/fragment_set.cc data/input_match.cc data/sample_reader.cc data/task_sample.cc
          data/texture.cc settings/augmentation.cc settings/class_weights.cc settings/model_card.cc
          settings/module_file.cc settings/schedule.cc
          settings/texture_distribution.cc settings/training_sources.cc settings/view_plan.cc
  USES fetching meeting records seen transformer_shape
  LIBRARIES opencv_core)

# A job's settings and a worker, apart from the network. The Python package links them too.
frag_library(working O1
  SOURCES jobs/job_check.cc jobs/job_data.cc jobs/job_defaults.cc jobs/job_keys.cc
          jobs/job_settings.cc jobs/worker/computed_part.cc
          jobs/worker/elastic_pull.cc jobs/worker/evaluator.cc
          jobs/worker/lease_checks.cc jobs/worker/local_task.cc jobs/worker/membership.cc
          jobs/worker/optimiser_numbers.cc jobs/worker/task_key.cc jobs/worker/task_memory.cc
          jobs/worker/task_plan.cc jobs/worker/unsent_change.cc jobs/worker/worker.cc
  USES batches cli link)
frag_library(own O1
  SOURCES jobs/own/own_batches.cc jobs/own/own_job.cc jobs/own/own_learner.cc
          jobs/own/own_tensors.cc
  USES watching working)

if(FRAG_TRAINER)
  include(learning.cmake)

  frag_library(pixels
    SOURCES pixels/filters.cc pixels/patch_map.cc pixels/pixel_classifier.cc pixels/pixel_map.cc
            pixels/planes.cc
    USES labels learning
    LIBRARIES opencv_core opencv_imgproc)

  # Everything else: evaluations, runs, job files, the worker.
  add_library(frag_training STATIC
    evaluation/evaluation.cc
    evaluation/trials.cc evaluation/warnings.cc jobs/final_weights.cc jobs/job_file.cc
    jobs/prepared_job.cc jobs/simulation/fleet.cc jobs/simulation/recommendation.cc
    jobs/simulation/sample_sizes.cc jobs/simulation/simulated_training.cc
    jobs/simulation/trade_table.cc jobs/simulation/variant.cc jobs/simulation/virtual_rounds.cc
    jobs/worker/class_shares.cc jobs/worker/file_task.cc jobs/worker/helper.cc
    jobs/worker/kept_optimiser.cc jobs/worker/local_training.cc jobs/worker/network_learner.cc
    jobs/worker/shared_feed.cc jobs/worker/task_checkpoint.cc predicting/class_map.cc
    predicting/class_outlines.cc predicting/dataset_pictures.cc predicting/geojson.cc
    predicting/open_pictures.cc predicting/page_cutter.cc predicting/picture.cc
    predicting/picture_files.cc predicting/picture_groups.cc
    predicting/prediction.cc predicting/prediction_table.cc
    predicting/read_ahead.cc predicting/remark_list.cc predicting/measuring.cc
    predicting/predictor.cc ranks/neighbours.cc runs/checkpoint.cc runs/cross_validation.cc
    runs/fit.cc runs/fit_config.cc runs/fit_report.cc runs/fit_task.cc runs/fit_toml.cc
    runs/history.cc reporting/measured_sections.cc reporting/run_record.cc
    reporting/charts.cc reporting/figures.cc reporting/methods_section.cc
    reporting/paper_sections.cc reporting/item_sections.cc reporting/report.cc
    reporting/thumbnail.cc
     reporting/settings_section.cc runs/run_folder.cc
    runs/sweeping/evolution.cc runs/sweeping/evolving.cc jobs/simulation/kept_simulation.cc
    runs/sweeping/sweep.cc runs/sweeping/sweep_bag.cc runs/sweeping/sweep_file.cc
    runs/sweeping/sweep_plan.cc runs/sweeping/sweep_record.cc runs/sweeping/sweep_table.cc
    transfer/embedding/embed.cc transfer/embedding/encoder.cc transfer/embedding/selection.cc
    transfer/pretrained/checkpoint_names.cc transfer/pretrained/pretrained.cc
    transfer/pretrained/timm.cc transfer/probing/probe.cc viewing/classifier.cc
    transfer/embedding/feature_keeper.cc heads/view_head.cc viewing/views.cc
    predicting/area_table.cc runs/pixel_weights.cc predicting/point_draw.cc
    reporting/pixel_report.cc)
  target_link_libraries(frag_training PUBLIC frag_pages frag_cli frag_learning frag_torch_file
                                             frag_features frag_hub frag_verdict frag_watching
                                             frag_working frag_counting frag_pixels
                                      PRIVATE frag_options frag_image)
  frag_precompile(frag_training O1)

  # The commands of an owner give their work to the workers of a grid.
  frag_library(grid O1
    SOURCES grid/feature_parts.cc grid/fit_parts.cc grid/grid.cc grid/grid_data.cc
            grid/grid_learner.cc grid/viewed_parts.cc
    USES hosting training)
  frag_library(automatic O1
    SOURCES automatic/automatic.cc automatic/budget.cc automatic/explaining.cc
            automatic/from_scratch.cc automatic/heads/held_out.cc automatic/heads/selection.cc
            automatic/item_features.cc automatic/item_map.cc automatic/items.cc
            automatic/model_folder.cc
            automatic/scratch_fragments.cc automatic/scratch_plan.cc automatic/usual_encoder.cc
            automatic/with_encoder.cc automatic/sketches.cc automatic/heads/candidate.cc
            automatic/eight_bits.cc automatic/heads/chooser.cc
            automatic/training/first_stage.cc automatic/training/held_back.cc
            automatic/training/joining.cc automatic/training/network_stage.cc
            automatic/training/training_plan.cc
            automatic/pixels/fragment_shares.cc automatic/pixels/labelled_images.cc
            automatic/pixels/pixel_card.cc automatic/pixels/pixel_choice.cc
            automatic/pixels/pixel_evaluation.cc automatic/pixels/pixel_learning.cc
            automatic/pixels/pixel_test.cc automatic/pixels/windows.cc
            automatic/fair_test.cc automatic/test_images.cc automatic/labelling/offers.cc
            automatic/labelling/painter.cc automatic/labelling/sorter.cc
            automatic/labelling/sorting_records.cc automatic/labelling/unlabelled.cc
    USES grid preparing recipe_options)

  frag_library(sites O1
    SOURCES sites/lead/joint_model.cc sites/lead/lead.cc sites/lead/sites_report.cc
            sites/lead/starting_weights.cc sites/lead/study_file.cc sites/site/exchange_work.cc
            sites/site/leaving.cc sites/site/rounds_work.cc sites/site/site.cc
            sites/site/site_data.cc sites/numbers/summed_ridge.cc
    USES automatic site_numbers sites_link
    LIBRARIES opencv_core)

  # Commands that compute are a program of their own, because LibTorch is slow to load. fragtrain
  # starts it.
  frag_program(fragtrain-learn HELPER
    SOURCES commands/aggregator_options.cc commands/auto.cc commands/boinc.cc commands/embed.cc
            commands/encoder_options.cc commands/eval.cc commands/export.cc commands/fit.cc
            commands/learn_main.cc commands/models.cc commands/predict.cc commands/probe.cc
            commands/report.cc reporting/leak_warning.cc
            commands/simulate.cc commands/sites.cc commands/submit.cc
            commands/sweep.cc commands/task.cc commands/up.cc commands/worker.cc
            commands/count.cc commands/predict_pixels.cc commands/predict_run.cc
            commands/labelling.cc
    USES blas boinc cli image sites standing
    LIBRARIES c10)  # for c10::Error in commands/learn_main.cc
  target_include_directories(fragtrain-learn SYSTEM PRIVATE ${TORCH_INCLUDE_DIRS})

  frag_program(fragtrain
    SOURCES commands/aggregator_options.cc commands/control.cc commands/main.cc commands/status.cc
    USES cli sites_link watching)
  add_dependencies(fragtrain fragtrain-learn)
  target_compile_definitions(fragtrain PRIVATE FRAG_LEARN_PATH="${learn_path}")

  configure_file(jobs/standing/fragtrain-worker.service.in system/fragtrain-worker.service @ONLY)
  configure_file(jobs/standing/fragtrain-worker.user.service.in user/fragtrain-worker.service @ONLY)
  foreach(scope system user)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${scope}/fragtrain-worker.service
            DESTINATION lib/systemd/${scope})
  endforeach()
endif()
