# SPDX-License-Identifier: Apache-2.0
frag_test(server/mirror USES server/mirror)
frag_test(server/aggregator USES server/aggregator)

# ./check --full runs the tests that begin with "aggregator" under ThreadSanitizer.
# `kill_test.py 1 100` kills the aggregator a hundred times per job.
frag_script_test("aggregator keeps acknowledged results after kills"
  SCRIPT aggregator/kill_test.py ARGS 1 8)
frag_script_test("aggregator reports errors and stops cleanly" SCRIPT aggregator/start_test.py)
frag_script_test("aggregator resumes transfers" SCRIPT aggregator/transfer_test.py)
frag_script_test("aggregator tolerates faulty workers" SCRIPT aggregator/misbehaviour_test.py)
frag_script_test("aggregator holds hundreds of long polls" SCRIPT aggregator/polls_test.py ARGS 300)
frag_script_test("aggregator serves working workers in a crowd" SCRIPT aggregator/crowd_test.py)
frag_script_test("aggregator queues the jobs of several owners" SCRIPT aggregator/queue_test.py)
frag_script_test("aggregator grants the rights of the manual's table"
  SCRIPT aggregator/rights_test.py)
frag_script_test("aggregator ends jobs that exceed a quota, fail or lose their owner"
  SCRIPT aggregator/unattended_test.py)
frag_script_test("aggregator reports correct metrics and tables" SCRIPT aggregator/watch_test.py)
