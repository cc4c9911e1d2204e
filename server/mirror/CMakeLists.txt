# SPDX-License-Identifier: Apache-2.0
frag_library(mirror O1
  SOURCES access_log.cc files.cc fragments.cc front.cc metrics.cc mirror.cc render_gate.cc
          rendered_body.cc samples.cc served_dataset.cc served_versions.cc sources.cc tokens.cc
          warmer.cc
  USES exporting http_server)

include(Embed)
frag_embed(frag_mirror mirror_page_files
  web/index.html web/style.css web/page.js web/mirror.js web/sample.js web/source.js)

# Command line and configuration file; a separate library so that tests can use them too.
frag_library(fragd_options O1
  SOURCES options.cc
  USES dataset listen)

frag_program(fragd
  SOURCES hangup.cc main.cc
  USES fragd_options mirror)

configure_file(fragd.service.in fragd.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/fragd.service DESTINATION lib/systemd/system)
install(FILES fragd.toml nginx.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/server)
