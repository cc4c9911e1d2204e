# SPDX-License-Identifier: Apache-2.0
#
# Verdicts use numbers only, so these tests run without LibTorch.
frag_test(verdict
  SOURCES class_rates_test.cc estimate_test.cc giveaways_test.cc verdict_test.cc answerable_test.cc
          pixel_verdict_test.cc
  USES verdict test_support)
