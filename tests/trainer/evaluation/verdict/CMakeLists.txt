# SPDX-License-Identifier: Apache-2.0
#
# Verdicts and their pages use numbers only, so these tests run without LibTorch.
frag_test(verdict
  SOURCES estimate_test.cc giveaways_test.cc verdict_test.cc ../../automatic/report_test.cc
          ${CMAKE_SOURCE_DIR}/trainer/automatic/choices.cc
  USES verdict_pages test_support)
