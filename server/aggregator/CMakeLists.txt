# SPDX-License-Identifier: Apache-2.0
#
# fragagg does not need LibTorch. Only this target links SQLite. The service is a library so that
# tests can run it in their own process.
add_library(frag_aggregator STATIC
  authorizer.cc disk_reserve.cc handlers.cc job_files.cc job_tables.cc rate_limit.cc replay.cc
  hosted_data.cc job_handlers.cc owner_handlers.cc requests.cc vitals.cc
  service.cc sites/centre.cc sites/certificate.cc sites/replay_sums.cc sites/site_service.cc
  sites/tls_front.cc sqlite.cc sqlite_rows.cc sqlite_store.cc state_directory.cc token_file.cc
  upload.cc upload_slots.cc waiting_room.cc watch_handlers.cc watch_metrics.cc)
target_link_libraries(frag_aggregator
  PUBLIC frag_http_server frag_records frag_rounds frag_sums
  PRIVATE frag_options OpenSSL::Crypto SQLite::SQLite3)
target_include_directories(frag_aggregator PUBLIC ${CMAKE_SOURCE_DIR})
frag_precompile(frag_aggregator O1)
include(Embed)
frag_embed(frag_aggregator aggregator_page_files
  web/index.html web/style.css web/page.js web/job.js web/charts.js web/sites.js
  web/attention.js)

# Command line and configuration file; a separate library so that tests can use them too.
frag_library(fragagg_options O1
  SOURCES options.cc
  USES listen)

frag_program(fragagg
  SOURCES command_invite.cc command_replay.cc command_token.cc main.cc
  USES aggregator fragagg_options)

configure_file(fragagg.service.in fragagg.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/fragagg.service DESTINATION lib/systemd/system)
install(FILES fragagg.toml nginx.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/aggregator)
