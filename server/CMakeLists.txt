# SPDX-License-Identifier: Apache-2.0
#
# The servers. None needs LibTorch.
include(Embed)
frag_library(server USES libfrag/cli libfrag/http WITHOUT access/ aggregator/ mirror/ workbench/)
frag_library(server/access USES server LIBRARIES OpenSSL::Crypto)
add_subdirectory(aggregator)
add_subdirectory(mirror)
add_subdirectory(workbench)
