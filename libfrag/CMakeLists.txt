# SPDX-License-Identifier: Apache-2.0
#
# The modules, from the lowest to the highest. A module uses only modules above it in this file.
frag_library(base
  SOURCES base/child_process.cc base/csv_cell.cc base/digest.cc base/energy.cc base/environment.cc
          base/error.cc base/fields.cc base/file.cc base/file_lock.cc base/json.cc base/note.cc
          base/permutation.cc base/processors.cc base/programs.cc base/progress.cc base/signature.cc
          base/stop.cc base/temporary_folder.cc base/text.cc base/unicode.cc base/user_cache.cc
  LIBRARIES OpenSSL::Crypto PkgConfig::UTF8PROC PkgConfig::XXHASH)
target_link_libraries(frag_base PUBLIC nlohmann_json::nlohmann_json)
if(FRAG_SANITIZE MATCHES "undefined")
  # This check opens a pipe, so it gives a false alarm on the error "too many open files".
  set_source_files_properties(base/error.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=vptr)
endif()

# TOML files as values with line numbers.
frag_library(toml O1 SOURCES toml/toml.cc USES base LIBRARIES tomlplusplus::tomlplusplus)

frag_library(cli O1
  SOURCES cli/command.cc cli/complete.cc cli/connection_options.cc cli/explain.cc cli/help.cc
          cli/parse.cc cli/program.cc cli/safe_output.cc cli/settings.cc cli/spec.cc cli/value.cc
  USES toml
  LIBRARIES CLI11::CLI11)

# CSV, aligned text tables and TensorBoard files.
frag_library(records O1
  SOURCES records/csv_text.cc records/event_file.cc records/text_table.cc
  USES base)

frag_library(sample_spec O1
  SOURCES sample_spec/sample_query.cc sample_spec/sample_spec.cc
  USES base)

# The table of training settings.
frag_library(train_spec O1 SOURCES train_spec/train_keys.cc USES base)

# HTTP messages, for server and client.
frag_library(http O1
  SOURCES http/bearer.cc http/dates.cc http/message.cc http/query.cc http/ranges.cc
          http/invitation.cc http/server_access.cc
  USES base
  LIBRARIES OpenSSL::Crypto)

frag_library(http_server O1
  SOURCES http/server/browser_guard.cc http/server/connections.cc http/server/exchange_io.cc
          http/server/forwarded.cc http/server/metrics.cc http/server/page.cc http/server/router.cc
          http/server/server.cc
  USES http
  LIBRARIES frag_civetweb)
set(FRAG_CHART_JS /usr/share/javascript/chart.js/Chart.min.js
    CACHE STRING "Path of Chart.js at run time; a relative one starts at the programs' folder")
target_compile_definitions(frag_http_server PRIVATE FRAG_CHART_JS="${FRAG_CHART_JS}")

frag_library(http_client O1
  SOURCES http/client/answer.cc http/client/aws_file.cc http/client/client.cc
          http/client/connection.cc http/client/curl.cc http/client/download.cc
          http/client/file_request.cc http/client/proxy.cc http/client/rate_limits.cc
          http/client/s3.cc http/client/s3_settings.cc http/client/stated_wait.cc
          http/client/url.cc http/client/known_servers.cc
  USES http
  LIBRARIES CURL::libcurl PkgConfig::GLIB pugixml::pugixml)

frag_library(geometry
  SOURCES geometry/angle.cc geometry/free_turn.cc geometry/grid_builder.cc geometry/tiling.cc
  USES base)

# What the tags and descriptions of a TIFF file say about its directories.
frag_library(tiff O1
  SOURCES tiff/layout.cc tiff/length_unit.cc tiff/microscope.cc tiff/ome.cc tiff/tags.cc
  USES base
  LIBRARIES pugixml::pugixml)

# Highway compiles this file once per instruction set.
set_source_files_properties(image/kernel/render_kernel.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
frag_library(image
  SOURCES image/bicubic.cc image/blur.cc image/channel_stack.cc image/contrast.cc image/convert.cc
          image/deflate_literals.cc image/draw.cc image/encode.cc image/formats/bio_formats.cc
          image/formats/bmp.cc image/formats/extra_sample.cc image/formats/formats.cc
          image/formats/jpeg_decode.cc image/formats/openers.cc image/formats/raw_sets.cc
          image/formats/read.cc image/formats/sample_range.cc image/formats/samples.cc
          image/formats/tiff_block.cc image/formats/tiff_block_reader.cc
          image/formats/tiff_directory.cc image/formats/tiff_file.cc image/formats/tiff_handle.cc
          image/formats/tiff_images.cc image/formats/tiff_jpeg.cc image/formats/tiff_jpeg2000.cc
          image/formats/tiff_pixels.cc image/formats/vips_file.cc image/formats/vips_misread.cc
          image/formats/vips_open.cc image/formats/vips_page.cc image/image.cc
          image/kernel/render_kernel.cc image/metadata.cc image/pixel_scale.cc image/part.cc
          image/ground.cc image/png_filter.cc
          image/pyramid.cc image/render.cc image/resize.cc image/scaling.cc image/synth.cc
          image/turned_rows.cc image/vips_session.cc
          image/formats/jpeg_padding.cc image/formats/vendor_input.cc
  USES geometry tiff
  LIBRARIES hwy::hwy PkgConfig::VIPS opencv_core opencv_imgproc PkgConfig::TURBOJPEG
            PkgConfig::LIBDEFLATE PkgConfig::LIBTIFF PkgConfig::OPENJPEG)
# Adds the newest x86 instruction set, which Highway omits by default. Public, because tests and
# benchmarks go through the list of instruction sets.
target_compile_definitions(frag_image PUBLIC HWY_WANT_AVX3_DL)
target_compile_definitions(frag_image PRIVATE FRAG_TURBOJPEG_VERSION="${TURBOJPEG_VERSION}")

# Which images show the same view.
set_source_files_properties(comparing/products.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
frag_library(comparing
  SOURCES comparing/area_means.cc comparing/keypoints.cc comparing/outline.cc
          comparing/outline_index.cc comparing/placement.cc comparing/products.cc
          comparing/rotation_search.cc comparing/view.cc comparing/view_matcher.cc
          comparing/view_search.cc comparing/appearance.cc comparing/cohesion.cc
          comparing/overlap_search.cc
  USES image
  LIBRARIES hwy::hwy TBB::tbb opencv_features2d opencv_flann)

frag_library(split
  SOURCES split/assign.cc split/audit.cc split/balance.cc split/personal_names.cc
          split/united_groups.cc
  USES base)

frag_library(recipe
  SOURCES recipe/about.cc recipe/asked_recipe.cc recipe/cell_grid.cc recipe/detail_map.cc
          recipe/label_rule.cc recipe/path_rule.cc recipe/recipe.cc recipe/recipe_keys.cc
          recipe/recipe_toml.cc recipe/unscanned.cc recipe/round_field.cc
  USES image split toml
  LIBRARIES PkgConfig::RE2)

# The keys of a recipe as options of a command.
frag_library(recipe_options O1 SOURCES recipe_options/recipe_options.cc USES cli recipe)

frag_library(dataset
  SOURCES dataset/catalog.cc dataset/folder.cc dataset/fragment_bits.cc dataset/fragment_shape.cc
          dataset/made_for_version.cc dataset/mixed_scales.cc dataset/origin.cc dataset/renderer.cc
          dataset/source_cache.cc dataset/source_pixels.cc dataset/source_rows.cc
          dataset/source_store.cc dataset/source_table.cc dataset/tables.cc dataset/versions.cc
          dataset/withdrawn.cc
  USES recipe
  LIBRARIES simdjson::simdjson)

frag_library(labels
  SOURCES labels/annotations.cc labels/csv.cc labels/draw_annotations.cc labels/file_walk.cc
          labels/image_files.cc labels/image_sets.cc labels/imagej_outlines.cc
          labels/json_outlines.cc labels/label_map.cc labels/label_table.cc labels/labels.cc
          labels/mask_file.cc labels/outline_list.cc labels/packed_outlines.cc
          labels/palette_swap.cc labels/saved_outlines.cc labels/scan_notes.cc
          labels/shown_outlines.cc labels/slices.cc labels/stored_mask.cc labels/table_cells.cc
          labels/table_columns.cc labels/table_file.cc labels/table_groups.cc labels/table_notes.cc
          labels/table_paths.cc labels/table_text.cc labels/xlsx.cc labels/xml_outlines.cc
          labels/table_lines.cc labels/table_shapes.cc labels/table_specimens.cc
          labels/folder_tables.cc labels/coco_outlines.cc labels/label_files.cc
          labels/label_image.cc labels/mask_areas.cc labels/outlines_of_image.cc
          labels/label_history.cc labels/named_rows.cc
  USES dataset
  LIBRARIES PkgConfig::RE2 simdjson::simdjson frag_csv PkgConfig::LIBARCHIVE PkgConfig::LIBPNG
            PkgConfig::LIBTIFF PkgConfig::LIBDEFLATE pugixml::pugixml Iconv::Iconv)

frag_library(sampling
  SOURCES sampling/draw.cc sampling/id_set.cc sampling/lane.cc sampling/lane_order.cc
          sampling/pool.cc sampling/rank_share.cc sampling/sampler.cc
  USES dataset sample_spec)

frag_library(archive O1
  SOURCES archive/brace_pattern.cc archive/sample_tar.cc archive/shard_check.cc
          archive/shard_index.cc archive/shard_writer.cc archive/tar.cc archive/tar_header.cc
          archive/webdataset.cc archive/zip.cc archive/unpack.cc
  USES dataset
  LIBRARIES PkgConfig::LIBARCHIVE)

frag_library(exporting O1
  SOURCES exporting/croissant.cc exporting/fragment_stream.cc exporting/fragment_table.cc
          exporting/member_texts.cc exporting/pack.cc exporting/pack_coordinates.cc
          exporting/pack_image_folder.cc exporting/pack_manifest.cc exporting/pack_order.cc
          exporting/pack_shards.cc exporting/sample_export.cc exporting/sample_layout.cc
          exporting/threads.cc
  USES archive sampling
  LIBRARIES TBB::tbb)

frag_library(weights
  SOURCES weights/half.cc weights/model_weights.cc weights/optimiser_tensors.cc
          weights/safetensors.cc weights/weights_reader.cc
  USES base)

frag_library(features O1
  SOURCES features/encoder_folder.cc features/feature_block.cc features/feature_file.cc
          features/feature_cache.cc features/feature_store.cc features/upright_tiles.cc
          features/withdrawn_features.cc
  USES exporting weights)

# Which sources a model has seen.
frag_library(seen SOURCES seen/key_set.cc seen/model_record.cc seen/seen_sources.cc
  USES dataset weights)

frag_library(checking O1
  SOURCES checking/check.cc checking/diff.cc checking/verify.cc checking/verify_dataset.cc
          checking/verify_pack.cc
  USES comparing exporting split
  LIBRARIES TBB::tbb)

frag_library(cutting O1
  SOURCES cutting/anonymiser.cc cutting/auto_tile.cc cutting/channel_files.cc cutting/class_tile.cc
          cutting/coverage.cc cutting/cut.cc cutting/cut_report.cc cutting/early_split.cc
          cutting/examine.cc cutting/existing.cc cutting/file_state.cc cutting/group_channels.cc
          cutting/group_notes.cc cutting/group_rule.cc cutting/group_table.cc cutting/journal.cc
          cutting/kept_splits.cc cutting/known_files.cc cutting/label_notes.cc cutting/plan.cc
          cutting/plan_cost.cc cutting/prepared_file.cc cutting/remarks.cc cutting/resplit.cc
          cutting/resume.cc cutting/splits.cc cutting/staging.cc cutting/store_writer.cc
          cutting/survey.cc cutting/synth_set.cc cutting/table_builder.cc cutting/tile_classes.cc
          cutting/tile_notes.cc cutting/checked_files.cc cutting/moved_splits.cc
          cutting/new_version.cc cutting/old_sources.cc cutting/revised_groups.cc
          cutting/revision.cc cutting/store_repack.cc cutting/key_pruning.cc cutting/withdraw.cc
          cutting/withdrawn_filter.cc cutting/named_sources.cc cutting/source_labels.cc
  USES exporting labels seen split
  LIBRARIES TBB::tbb)

frag_library(surveying O1
  SOURCES surveying/group_candidates.cc surveying/group_series.cc surveying/hidden_groups.cc
          surveying/partition.cc surveying/source_groups.cc
          surveying/companions.cc surveying/folder_levels.cc surveying/folder_survey.cc
          surveying/given_images.cc surveying/glance.cc surveying/pixel_survey.cc
          surveying/surveyed_cut.cc surveying/mask_survey.cc
  USES checking cutting
  LIBRARIES PkgConfig::RE2)

frag_library(pages O1
  SOURCES pages/html.cc pages/on_screen.cc pages/panels.cc pages/preview.cc pages/report.cc
          pages/report_audit.cc pages/report_files.cc pages/report_pictures.cc
          pages/report_style.cc
  USES checking cutting)

# WebDataset tars on a local disk.
frag_library(shards O1
  SOURCES shards/local_shards.cc shards/open_files.cc shards/shard_catalog.cc
          shards/shard_classes.cc shards/shard_store.cc
  USES exporting)

frag_library(fetching O1
  SOURCES fetching/access.cc fetching/at_once.cc fetching/cross_check.cc fetching/fetch_output.cc
          fetching/file_cache.cc fetching/file_transfer.cc fetching/health.cc
          fetching/mirror_address.cc fetching/mirror_copy.cc fetching/mirror_provider.cc
          fetching/mirrors.cc fetching/neighbours.cc fetching/places.cc
          fetching/private_folder.cc fetching/relay.cc
          fetching/remote_store.cc fetching/sample_fetch.cc fetching/shard_set.cc fetching/spool.cc
          fetching/store_reader.cc fetching/shard_patch.cc fetching/withdrawals.cc
  USES features http_client shards)

# Implements the public headers in libfrag/include/frag/.
frag_library(api O1
  SOURCES api/batches.cc api/dataset.cc api/fetch.cc api/operations.cc api/pixels.cc
          api/split_counts.cc
  USES checking cutting fetching surveying
  LIBRARIES TBB::tbb)

frag_library(rounds
  SOURCES rounds/aggregate.cc rounds/coordination/acceptance.cc rounds/coordination/change.cc
          rounds/coordination/job_report.cc rounds/coordination/jobs.cc
          rounds/coordination/leases.cc rounds/coordination/measurements.cc
          rounds/coordination/membership.cc rounds/coordination/parts.cc
          rounds/coordination/places.cc rounds/coordination/retention.cc
          rounds/coordination/rounds.cc rounds/coordination/usual_norm.cc rounds/coordinator.cc
          rounds/dgc.cc rounds/job_spec.cc rounds/local_settings.cc rounds/memory_store.cc
          rounds/messages.cc rounds/mismatch.cc rounds/ordered_work.cc rounds/result_check.cc
          rounds/result_reader.cc rounds/result_writer.cc rounds/rule_memory.cc rounds/rules/adag.cc
          rounds/rules/async.cc rounds/rules/asynchronous.cc rounds/rules/averaging.cc
          rounds/rules/catalog.cc rounds/rules/diloco.cc rounds/rules/downpour.cc
          rounds/rules/dynsgd.cc rounds/rules/elastic.cc rounds/rules/entry.cc
          rounds/rules/fedadam.cc rounds/rules/fedavgm.cc rounds/rules/fedbuff.cc
          rounds/rules/fedprox.cc rounds/rules/mean.cc rounds/rules/median.cc
          rounds/rules/norm_clip.cc rounds/rules/sorted_columns.cc rounds/rules/trimmed_mean.cc
          rounds/rules/weighted_sums.cc rounds/seen_mark.cc rounds/state.cc rounds/status_tag.cc
          rounds/task_table.cc rounds/coordination/speeds.cc
          rounds/coordination/screening.cc rounds/tensor_changes.cc rounds/coordination/queue.cc
  USES sample_spec train_spec weights)

frag_library(sums
  SOURCES sums/board.cc sums/ciphers.cc sums/ledger.cc sums/messages.cc
          sums/participant.cc sums/status.cc sums/sum.cc sums/total.cc
  USES base http
  LIBRARIES PkgConfig::SODIUM PkgConfig::GFSHARE)

frag_library(hosting O1
  SOURCES hosting/known_copies.cc hosting/nameless_copy.cc
  USES cutting http_client)
