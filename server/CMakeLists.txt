# SPDX-License-Identifier: Apache-2.0
#
# The servers. None needs LibTorch.
include(Embed)
frag_library(server USES libfrag/cli libfrag/http
  WITHOUT access/ aggregator/ laboratory/ mirror/ workbench/)
frag_library(server/access USES server LIBRARIES OpenSSL::Crypto)
add_subdirectory(aggregator)
add_subdirectory(mirror)
add_subdirectory(workbench)
# One program serves a workbench alone, a laboratory, or one of its projects.
frag_program(frag-workbench server/laboratory HELPER USES server/access server/workbench)
target_compile_definitions(frag-workbench PRIVATE ${FRAG_VERSION_MACRO})
