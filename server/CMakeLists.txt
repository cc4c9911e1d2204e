# SPDX-License-Identifier: Apache-2.0
#
# The servers. None needs LibTorch.
include(Embed)
frag_library(server
  USES libfrag/cli libfrag/http
  LIBRARIES OpenSSL::Crypto
  WITHOUT aggregator/ mirror/ workbench/)
add_subdirectory(aggregator)
add_subdirectory(mirror)
add_subdirectory(workbench)
