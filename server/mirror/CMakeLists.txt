# SPDX-License-Identifier: Apache-2.0
#
# The service is a library, so that tests can run it in their own process.
frag_library(server/mirror
  USES server trainer/data
  DEFINITIONS ${FRAG_VERSION_MACRO}
  WITHOUT main)
frag_embed(server_mirror mirror_page_files
  web/index.html web/style.css web/page.js web/mirror.js web/sample.js web/source.js)

frag_program(fragd server/mirror ONLY main USES server/mirror)

configure_file(fragd.service.in fragd.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/fragd.service DESTINATION lib/systemd/system)
install(FILES fragd.toml nginx.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/libfrag/server)
