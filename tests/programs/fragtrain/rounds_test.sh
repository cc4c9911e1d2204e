# SPDX-License-Identifier: Apache-2.0
#
# A job goes through although a worker dies in the middle of a round, a mirror dies, and the
# aggregator is killed and restarted.
source "$(dirname "$0")/../lib.sh"

small_dataset set
serve a fragd set --port 0; a=$url a_pid=$pid
serve b fragd set --port 0; b=$url
serve agg fragagg --state state --port "$(free_port)"; agg=$url agg_pid=$pid

cat >job.toml <<TOML
mirrors = ["$a", "$b"]
nodes = 3
rounds = 5
input = 32
quorum = 1.0
deadline_s = 300
lease_s = 3
[local]
epochs = 2
[sample]
count = 60
seed = 1
TOML

status() { curl -s --noproxy '*' "$agg/v1/status" | jq -r "$1"; }
wait_for() { # FILTER: until the job's status answers true
  for _ in $(seq 1200); do
    [[ $(status "$1") == true ]] && return 0
    sleep 0.1
  done
  fail "the job never came to $1: $(status .)"
}

workers=()
worker() { # NUMBER THROTTLE
  words=(--aggregator "$agg" --mirror "$a" --name "w$1" --threads 1 --throttle "$2")
  fragtrain worker "${words[@]}" >"w$1.log" 2>&1 &
  workers[$1 - 1]=$!
}
# Stops the workers when that round has opened. They are slow, so the job is far from its end.
hold_in_round() {
  wait_for ".history | length >= $1"
  kill -STOP "${workers[@]:0:2}"
  equal "$(status '.state == "open" and (.history | length < 5)')" true "a round is still to come"
}
fragtrain submit job.toml --aggregator "$agg" >submit.out

# the worker dies while it trains, which its throttle draws out: its part must go to another
worker 3 0.01
wait_for '.workers | any(.name == "w3" and .state == "training")'
kill -9 "${workers[2]}"
worker 1 0.2
worker 2 0.2

# the mirror that every worker asks first dies
hold_in_round 2
kill -9 $a_pid
kill -CONT "${workers[@]:0:2}"

# the aggregator dies in the middle of a round and comes back on its port
hold_in_round 3
kill -9 $agg_pid; wait $agg_pid 2>/dev/null || true
kill -CONT "${workers[@]:0:2}"
serve agg-again fragagg --state state --port "${agg##*:}"
equal "$url" "$agg" "the aggregator's address"

for n in 0 1; do
  log=w$((n + 1)).log
  wait "${workers[n]}" || fail "$log: $(tail -n 3 "$log")"
done
fragtrain status --aggregator "$agg" --json >final.json
closed='.history | length == 5 and all(.taken == 3 and .state == "closed")'
jq -e ".state == \"finished\" and ($closed)" final.json >/dev/null ||
  fail "the job's end: $(<final.json)"
jq -e '[.history[].reissued] | add >= 1' final.json >/dev/null ||
  fail "no lease was issued again: $(<final.json)"

fragtrain status --aggregator "$agg" --weights w.safetensors >/dev/null
fragtrain eval w.safetensors set --json |
  jq -e '.accuracy >= 0 and .sources == 3' >/dev/null || fail "eval"
fragtrain simulate job.toml --data set --aggregator "$agg" --times-only 2>speeds |
  grep -q "^set\|^job: 2 workers" || fail "simulate with the job's workers: $(<speeds)"
kill -TERM $pid; wait $pid || fail "SIGTERM of the aggregator"
