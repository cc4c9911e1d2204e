# SPDX-License-Identifier: Apache-2.0
#
# The service is a library, so that tests can run it in their own process.
set(commands command_invite command_replay command_token main)
frag_library(server/aggregator
  USES libfrag/rounds libfrag/secure_aggregation server/access
  LIBRARIES SQLite3::SQLite3
  DEFINITIONS ${FRAG_VERSION_MACRO}
  WITHOUT ${commands})
frag_embed(server_aggregator aggregator_page_files
  web/index.html web/style.css web/page.js web/job.js web/charts.js web/sites.js
  web/attention.js web/grid.js web/workers.js)

find_program(FRAG_BUILD_PYTHON python3 REQUIRED DOC "Python that packs the wheel of the pip worker")
set(worker ${PROJECT_SOURCE_DIR}/python/worker)
set(wheel ${CMAKE_CURRENT_BINARY_DIR}/libfrag_worker-${PROJECT_VERSION}-py3-none-any.whl)
file(GLOB modules CONFIGURE_DEPENDS ${worker}/fragworker/*.py)
# Isolated, because a build by pip sets a PYTHONPATH that breaks other interpreters than its own.
add_custom_command(OUTPUT ${wheel}
  COMMAND ${FRAG_BUILD_PYTHON} -I ${worker}/wheel_backend.py ${CMAKE_CURRENT_BINARY_DIR}
  DEPENDS ${worker}/wheel_backend.py ${modules} VERBATIM)
frag_embed_files(server_aggregator worker_wheel_files ${wheel})
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/worker_wheel_files.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

frag_program(fragagg server/aggregator ONLY ${commands} USES server/aggregator)

configure_file(fragagg.service.in fragagg.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/fragagg.service DESTINATION lib/systemd/system)
install(FILES fragagg.toml nginx.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/aggregator)
