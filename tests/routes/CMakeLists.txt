# SPDX-License-Identifier: Apache-2.0
#
# Whichever way fragments take to a training, it gets the same batches.
add_executable(feed feed.cc)
target_link_libraries(feed PRIVATE frag_options trainer_data)
frag_precompile(feed O0)
add_dependencies(tests feed)

frag_script_test("every route gives the batches of the plainest one" SCRIPT routes_test.py)
set_tests_properties("script: every route gives the batches of the plainest one"
  PROPERTIES COST 200)
