# SPDX-License-Identifier: Apache-2.0
#
# The service is a library, so that tests can run it in their own process.
set(commands command_invite command_replay command_token main)
frag_library(server/aggregator
  USES libfrag/rounds libfrag/secure_aggregation server
  LIBRARIES OpenSSL::Crypto SQLite::SQLite3
  DEFINITIONS ${FRAG_VERSION_MACRO}
  WITHOUT ${commands})
frag_embed(server_aggregator aggregator_page_files
  web/index.html web/style.css web/page.js web/job.js web/charts.js web/sites.js
  web/attention.js web/grid.js)

frag_program(fragagg server/aggregator ONLY ${commands} USES server/aggregator)

configure_file(fragagg.service.in fragagg.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/fragagg.service DESTINATION lib/systemd/system)
install(FILES fragagg.toml nginx.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/aggregator)
