# SPDX-License-Identifier: Apache-2.0
frag_test(aggregator
  SOURCES authorizer_test.cc job_tables_test.cc limits_test.cc options_test.cc
          owner_handlers_test.cc
          service_results_test.cc service_test.cc service_tokens_test.cc sqlite_store_test.cc
          state_directory_test.cc waiting_room_test.cc watch_handlers_test.cc
  USES aggregator fragagg_options http_client)

# ./check --full runs the tests that begin with "aggregator" under ThreadSanitizer.
# `kill_test.py 1 100` kills the aggregator a hundred times per job.
frag_script_test("aggregator keeps acknowledged results after kills" SCRIPT kill_test.py ARGS 1 8)
frag_script_test("aggregator reports errors and stops cleanly" SCRIPT start_test.py)
frag_script_test("aggregator resumes transfers" SCRIPT transfer_test.py)
frag_script_test("aggregator tolerates faulty workers" SCRIPT misbehaviour_test.py)
frag_script_test("aggregator holds hundreds of long polls" SCRIPT polls_test.py ARGS 300)
frag_script_test("aggregator serves working workers in a crowd" SCRIPT crowd_test.py)
frag_script_test("aggregator queues the jobs of several owners" SCRIPT queue_test.py)
frag_script_test("aggregator reports correct metrics and tables" SCRIPT watch_test.py)
