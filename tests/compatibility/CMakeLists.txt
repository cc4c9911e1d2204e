# SPDX-License-Identifier: Apache-2.0
#
# Reads files that earlier versions wrote. README.md describes them. They must never change.
frag_test(compatibility ONLY datasets_test rounds_test USES libfrag/fetch server/aggregator)
add_subdirectory(surface)
if(FRAG_TRAINER)
  frag_test(compatibility NAME compatibility_training ONLY training_test
    USES server/aggregator trainer/grid)
  frag_script_test("what 0.2.0 stored opens, and its run and its job finish" RELEASE_ONLY
    SCRIPT release_0_2_0_test.py)
  frag_script_test("what 0.3.0 stored gives its answers" RELEASE_ONLY
    SCRIPT release_0_3_0_test.py ARGS dataset models features workbench)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("Python reads the features that 0.3.0 kept" RELEASE_ONLY
      SCRIPT release_0_3_0_test.py ARGS python)
  endif()
  frag_script_test("the jobs that 0.3.0 began finish" RELEASE_ONLY
    SCRIPT release_0_3_0_test.py ARGS job exchange rounds)
endif()
