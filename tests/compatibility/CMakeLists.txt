# SPDX-License-Identifier: Apache-2.0
#
# Reads files that earlier versions wrote. README.md describes them. They must never change.
frag_test(compatibility ONLY datasets_test rounds_test USES libfrag/fetch server/aggregator)
frag_script_test("the versions and the withdrawal of 0.4.0 hold"
  SCRIPT release_0_4_0_test.py ARGS versions withdrawal)
frag_script_test("the record of withdrawals of 0.5.0 holds"
  SCRIPT release_0_5_0_test.py ARGS withdrawals)
frag_script_test("the datasets and the table of 0.7.0 open, and an update moves no image"
  SCRIPT release_0_7_0_test.py ARGS updates table)
if(FRAG_TRAINER)
  frag_test(compatibility NAME compatibility_training ONLY training_test
    USES server/aggregator trainer/grid CI training_test)
  frag_script_test("what 0.2.0 stored opens, and its run and its job finish" PRELOADED
    SCRIPT release_0_2_0_test.py)
  frag_script_test("what 0.3.0 stored gives its answers" PRELOADED
    SCRIPT release_0_3_0_test.py ARGS dataset models features workbench)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("Python reads the features that 0.3.0 kept" PRELOADED
      SCRIPT release_0_3_0_test.py ARGS python)
  endif()
  frag_script_test("the jobs that 0.3.0 began finish" PRELOADED
    SCRIPT release_0_3_0_test.py ARGS job exchange rounds)
  frag_script_test("what 0.4.0 stored gives its answers" PRELOADED
    SCRIPT release_0_4_0_test.py ARGS models 8-bits features pixels count workbench)
  frag_script_test("the jobs in the queue of 0.4.0 finish" PRELOADED
    SCRIPT release_0_4_0_test.py ARGS grid)
  frag_script_test("what 0.5.0 stored gives its answers" PRELOADED
    SCRIPT release_0_5_0_test.py ARGS tuned shortcut pixels exports)
  frag_script_test("the tuning of 0.5.0 finishes" SCRIPT release_0_5_0_test.py ARGS tuning)
  frag_script_test("the laboratory of 0.5.0 goes on" SCRIPT release_0_5_0_test.py ARGS laboratory)
  frag_script_test("what 0.6.0 stored gives its answers, and its stopped work ends" PRELOADED
    SCRIPT release_0_6_0_test.py ARGS masks network prediction simulation study)
  frag_script_test("the laboratory of 0.6.0 goes on, also from its backup"
    SCRIPT release_0_6_0_test.py ARGS laboratory backup)
  frag_script_test("what 0.7.0 stored gives its answers, and its job finishes" PRELOADED
    SCRIPT release_0_7_0_test.py ARGS model study job)
  frag_script_test("the projects of 0.7.0 go on" PRELOADED
    SCRIPT release_0_7_0_test.py ARGS plate windows-1252)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("Python reads the objects that 0.7.0 cut"
      SCRIPT release_0_7_0_test.py ARGS objects)
    frag_script_test("outputs.md has every key that a command prints" PRELOADED
      SCRIPT outputs/outputs_test.py)
    set_tests_properties("script: outputs.md has every key that a command prints"
      PROPERTIES COST 200)
    frag_script_test("the manual of 0.7.0 still works" TIER release PRELOADED SCRIPT manual_test.py)
    set_tests_properties("script: the manual of 0.7.0 still works" PROPERTIES COST 300 TIMEOUT 3600)
  endif()
endif()
