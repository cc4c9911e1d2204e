# SPDX-License-Identifier: Apache-2.0
frag_library(server/workbench
  USES libfrag/fetch libfrag/operations libfrag/report server
  LIBRARIES PkgConfig::RE2
  DEFINITIONS FRAG_LEAFLET="${FRAG_LEAFLET}")

file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
  web/*.css web/*.html web/*.js)
frag_embed(server_workbench workbench_page_files ${pages})
# A unit of their own, so that a change of the page compiles nothing else.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/workbench_page_files.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
