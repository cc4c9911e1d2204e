# SPDX-License-Identifier: Apache-2.0
frag_test(server/mirror USES server/mirror)
frag_test(server/aggregator USES server/aggregator)

# ./release runs the tests that begin with "aggregator" under ThreadSanitizer.
# `kill_test.py 1 100` kills the aggregator a hundred times per job.
frag_script_test("aggregator keeps acknowledged results after kills" SANITIZED
  SCRIPT aggregator/kill_test.py ARGS 1 8)
frag_script_test("aggregator passes over stragglers, and replays steps in bits" SANITIZED
  SCRIPT aggregator/stragglers_test.py)
frag_script_test("aggregator reports errors and stops cleanly" SANITIZED
  SCRIPT aggregator/start_test.py)
frag_script_test("aggregator resumes transfers" SANITIZED SCRIPT aggregator/transfer_test.py)
frag_script_test("aggregator tolerates faulty workers" SANITIZED
  SCRIPT aggregator/misbehaviour_test.py)
frag_script_test("aggregator holds hundreds of long polls" SANITIZED
  SCRIPT aggregator/polls_test.py ARGS 300)
frag_script_test("aggregator serves working workers in a crowd" SANITIZED
  SCRIPT aggregator/crowd_test.py)
frag_script_test("aggregator queues the jobs of several owners" SANITIZED
  SCRIPT aggregator/queue_test.py)
frag_script_test("aggregator grants the rights of the manual's table" SANITIZED
  SCRIPT aggregator/rights_test.py)
frag_script_test("aggregator ends jobs that exceed a quota, fail or lose their owner" SANITIZED
  SCRIPT aggregator/unattended_test.py)
frag_script_test("aggregator reports correct metrics and tables" SANITIZED
  SCRIPT aggregator/watch_test.py)
