# SPDX-License-Identifier: Apache-2.0
#
# tests/MODULE/FILE_test.cc tests libfrag/MODULE/FILE. tests/programs/ tests the built programs.
if(FRAG_TESTS)
  include(FragTest)
  frag_library(source_file SOURCES support/source_file.cc)
  target_compile_definitions(frag_source_file PRIVATE FRAG_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
  frag_library(test_support O1 SOURCES support/support.cc USES cutting source_file)

  frag_test(base
    SOURCES base/child_process_test.cc base/digest_test.cc base/energy_test.cc base/error_test.cc
            base/file_lock_test.cc base/file_test.cc base/json_test.cc base/permutation_test.cc
            base/processors_test.cc base/progress_log_test.cc base/text_test.cc base/unicode_test.cc
    USES base test_support)
  frag_test(cli
    SOURCES cli/command_test.cc cli/complete_test.cc cli/help_test.cc cli/safe_output_test.cc
    USES cli test_support)
  frag_test(toml SOURCES toml/toml_test.cc USES toml test_support)
  frag_test(geometry
    SOURCES geometry/angle_test.cc geometry/free_turn_test.cc geometry/tiling_test.cc
    USES geometry)
  frag_test(tiff
    SOURCES tiff/layout_test.cc tiff/microscope_test.cc tiff/ome_test.cc
    USES tiff test_support)
  frag_test(image
    SOURCES image/contrast_test.cc image/convert_test.cc image/dyes_test.cc image/encode_test.cc
            image/formats/bmp_test.cc image/formats/formats_test.cc image/formats/raw_sets_test.cc
            image/formats/read_test.cc image/formats/samples_test.cc image/formats/tiff_file_test.cc
            image/formats/vips_faults_test.cc image/formats/vips_file_test.cc
            image/formats/vips_misread_test.cc image/metadata_test.cc image/pixel_scale_test.cc
            image/pyramid_test.cc image/render_test.cc image/scaling_test.cc image/synth_test.cc
            image/ground_test.cc image/turned_rows_test.cc
    USES image test_support
    LIBRARIES hwy::hwy opencv_core opencv_imgcodecs opencv_imgproc PkgConfig::VIPS
              PkgConfig::LIBDEFLATE)
  frag_test(vectors
    SOURCES trainer/network/vectors/norm_test.cc trainer/network/vectors/winograd_test.cc
            trainer/network/vectors/token_loops_test.cc
    USES vectors base
    LIBRARIES hwy::hwy)
  frag_test(comparing
    SOURCES comparing/copies.cc comparing/outline_index_test.cc comparing/placement_test.cc
            comparing/products_test.cc comparing/rotation_search_test.cc
            comparing/view_search_test.cc comparing/view_test.cc comparing/cohesion_test.cc
    USES comparing test_support
    LIBRARIES hwy::hwy opencv_core opencv_imgproc)
  frag_test(dataset
    SOURCES dataset/folder_test.cc dataset/fragment_bits_test.cc dataset/renderer_test.cc
            dataset/source_cache_test.cc dataset/tables_test.cc labels/annotations_test.cc
            labels/csv_test.cc labels/label_map_test.cc labels/label_table_test.cc
            labels/labels_test.cc labels/table_file_test.cc recipe/cell_grid_test.cc
            recipe/detail_map_test.cc recipe/label_rule_test.cc recipe/recipe_test.cc
            labels/coco_outlines_test.cc labels/label_image_test.cc labels/label_history_test.cc
    USES labels test_support
    LIBRARIES PkgConfig::LIBARCHIVE)
  frag_test(split
    SOURCES split/assign_test.cc split/audit_test.cc split/balance_test.cc
            split/personal_names_test.cc split/united_groups_test.cc
    USES split)
  frag_test(records
    SOURCES records/event_file_test.cc records/text_table_test.cc
    USES records test_support)
  frag_test(sample_spec SOURCES sample_spec/sample_spec_test.cc USES sample_spec test_support)
  frag_test(sampling
    SOURCES sampling/holdout_test.cc sampling/lane_order_test.cc sampling/policies_test.cc
            sampling/random_sets.cc sampling/rank_share_test.cc sampling/sampler_test.cc
            sampling/uniformity_test.cc sampling/vectors_test.cc sampling/weights_test.cc
    USES sampling test_support
    FULL sampling/uniformity_test.cc)
  frag_test(archive
    SOURCES archive/brace_pattern_test.cc archive/sample_tar_test.cc archive/shard_check_test.cc
            archive/shard_index_test.cc archive/tar_header_test.cc archive/tar_test.cc
            archive/webdataset_test.cc
    USES archive test_support)
  frag_test(exporting
    SOURCES exporting/croissant_test.cc exporting/fragment_stream_test.cc
            exporting/fragment_table_test.cc exporting/pack_manifest_test.cc
            exporting/pack_order_test.cc exporting/pack_test.cc exporting/sample_layout_test.cc
            exporting/threads_test.cc
    USES checking exporting test_support
    LIBRARIES TBB::tbb)
  frag_test(checking
    SOURCES checking/check_test.cc checking/diff_test.cc checking/verify_test.cc
    USES checking cutting test_support)
  frag_test(cutting
    SOURCES cutting/append_test.cc cutting/channel_files_test.cc cutting/coverage_test.cc
            cutting/cut_channels_test.cc cutting/cut_labels_test.cc cutting/cut_pixels_test.cc
            cutting/cut_storage_test.cc cutting/cut_test.cc cutting/group_channels_test.cc
            cutting/group_notes_test.cc cutting/group_rule_test.cc cutting/group_table_test.cc
            cutting/plan_test.cc cutting/remarks_test.cc cutting/resplit_test.cc
            cutting/store_writer_test.cc cutting/tile_classes_test.cc
    USES cutting test_support)
  frag_test(surveying
    SOURCES archive/unpack_test.cc surveying/folder_levels_test.cc surveying/folder_survey_test.cc
            surveying/hidden_groups_test.cc
    USES api surveying test_support
    LIBRARIES PkgConfig::LIBARCHIVE)
  frag_test(pages
    SOURCES pages/on_screen_test.cc pages/preview_test.cc pages/report_test.cc
    USES pages test_support)
  frag_test(fetching
    SOURCES fetching/access_test.cc fetching/at_once_test.cc fetching/cross_check_test.cc
            fetching/fault_proxy.cc fetching/fault_runs_test.cc fetching/file_cache_test.cc
            fetching/file_servers_test.cc fetching/health_test.cc fetching/mirror_copy_test.cc
            fetching/mirrors_test.cc fetching/neighbours_test.cc fetching/sample_fetch_test.cc
            fetching/shard_set_test.cc shards/local_shards_test.cc shards/shard_store_test.cc
    USES checking fetching http_client http_server mirror test_support)
  frag_test(hosting SOURCES hosting/known_copies_test.cc hosting/nameless_copy_test.cc
    USES hosting test_support)
  frag_test(features SOURCES features/feature_store_test.cc seen/key_set_test.cc
    USES fetching seen test_support)
  frag_test(http
    SOURCES http/client/client_test.cc http/client/file_request_test.cc http/client/limits_test.cc
            http/client/rate_limits_test.cc http/client/s3_test.cc http/client/known_servers_test.cc
            http/query_test.cc http/ranges_test.cc http/server/browser_guard_test.cc
            http/server/connections_test.cc http/server/router_test.cc
            http/server/server_limits_test.cc http/server/server_test.cc
    USES http_client http_server test_support)
  frag_test(mirror
    SOURCES mirror/access_log_test.cc mirror/front_test.cc mirror/mirror_test.cc
            mirror/options_test.cc mirror/render_gate_test.cc mirror/samples_test.cc
            mirror/sources_test.cc mirror/tokens_test.cc
    USES mirror fragd_options http_client test_support)
  if(FRAG_SANITIZE MATCHES "thread")
    add_executable(planted_race race/planted_race.cc)
    target_link_libraries(planted_race PRIVATE frag_options frag_http_client frag_http_server)
    add_test(NAME "http: a race in a handler is reported" COMMAND planted_race)
    set_tests_properties("http: a race in a handler is reported"
      PROPERTIES PASS_REGULAR_EXPRESSION "ThreadSanitizer: data race" TIMEOUT 120)
  endif()
  add_subdirectory(public)
  add_subdirectory(rounds)
  add_subdirectory(aggregator)
  # Without LibTorch: these tests start servers, whose threads would have too little stack.
  frag_test(trainer_link
    SOURCES trainer/jobs/link/aggregator_link_test.cc trainer/jobs/link/heartbeat_test.cc
            trainer/jobs/link/retry_policy_test.cc trainer/jobs/watching/job_table_test.cc
            trainer/jobs/watching/job_view_test.cc trainer/jobs/standing/leave_test.cc
    USES standing watching http_server test_support)
  frag_test(sums
    SOURCES sums/board_test.cc sums/ciphers_test.cc sums/participant_test.cc
    USES sums)
  # Its name lets ./check --full run it under ThreadSanitizer.
  frag_test(aggregator_sites
    SOURCES trainer/sites/link/attendant_test.cc trainer/sites/link/faults_test.cc
    USES aggregator sites_link
    FULL trainer/sites/link/faults_test.cc)
  frag_test(site_numbers
    SOURCES trainer/sites/numbers/floor_folds_test.cc trainer/sites/numbers/summed_change_test.cc
            trainer/sites/numbers/tally_test.cc
    USES site_numbers)
  frag_test(preparing
    SOURCES cutting/auto_tile_test.cc trainer/automatic/preparing_test.cc
    USES api http_server mirror preparing test_support)
  frag_test(boinc
    SOURCES trainer/jobs/boinc/client_link_test.cc trainer/jobs/boinc/slot_test.cc
            trainer/jobs/bridge/application_test.cc trainer/jobs/bridge/bridge_test.cc
            trainer/jobs/bridge/prepare_test.cc trainer/jobs/bridge/shared_object_test.cc
    USES aggregator boinc bridge test_support)
  frag_test(meeting
    SOURCES trainer/ranks/addresses_test.cc trainer/settings/host_list_test.cc
            trainer/settings/rank_place_test.cc
    USES meeting)
  add_subdirectory(trainer/evaluation/measures)
  add_subdirectory(trainer/evaluation/verdict)
  if(FRAG_TRAINER)
    add_subdirectory(trainer)
    add_subdirectory(probe)
    if(FRAG_PYTHON_PACKAGE)
      add_subdirectory(routes)
      frag_script_test("a model of one's own trains in rounds" RELEASE_ONLY
        SCRIPT python/worker_test.py)
      frag_script_test("a model of timm trains as in a plain loop, and survives a kill" FULL
        SCRIPT python/timm_job_test.py)
    endif()
  endif()
  add_subdirectory(compatibility)
  add_subdirectory(programs)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("the Python package agrees with the programs" RELEASE_ONLY
      SCRIPT python/package_test.py)
    frag_script_test("the Python package passes on what fragtrain answers" RELEASE_ONLY
      SCRIPT python/fragtrain_test.py)
    frag_script_test("the Python loaders give every fragment once and resume" RELEASE_ONLY
      SCRIPT python/loader_test.py)
    frag_script_test("slides are cut at one pixel size" RELEASE_ONLY
      SCRIPT programs/frag/scaled_slides_test.py)
  endif()
endif()

if(FRAG_BENCHMARKS)
  add_subdirectory(benchmarks EXCLUDE_FROM_ALL)
endif()
if(FRAG_FUZZERS)
  add_subdirectory(fuzz)
endif()
