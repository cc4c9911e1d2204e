# SPDX-License-Identifier: Apache-2.0
#
# Measures use numbers only, so these tests run without LibTorch.
frag_test(measures
  SOURCES assessment_report_test.cc assessment_test.cc bootstrap_test.cc calibration_test.cc
          measures_properties_test.cc probabilities_test.cc ranking_test.cc
          scores_test.cc spread_test.cc votes_test.cc point_count_test.cc
  USES measures test_support)
