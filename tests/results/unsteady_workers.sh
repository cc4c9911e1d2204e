#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Trains a job with eight workers on this machine. One is five times slower than the others, and one
# is killed after a tenth of the rounds. Prints the job's status as JSON.
#
#   unsteady_workers.sh JOB DATASET WEIGHTS
set -euo pipefail
job=$1 dataset=$2 weights=$3
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2>/dev/null || true; wait; rm -rf "$folder"' EXIT

# Waits until the file $1 has the text $2, which the process $3 writes.
wait_for() {
  until grep -qs "$2" "$1"; do
    kill -0 "$3"
    sleep 0.2
  done
}

# Starts a server and sets `url`.
serve() {
  "$@" --port 0 >"$folder/$1.log" &
  wait_for "$folder/$1.log" 'listening on' $!
  url=$(sed -n 's/.*listening on //p' "$folder/$1.log")
}

worker() {
  fragtrain worker --aggregator "$aggregator" --threads 1 --keep "$folder/$1" --name "$@" >&2 &
}

serve fragd "$dataset"
{ echo "mirrors = [\"$url\"]" && cat "$job"; } >"$folder/job.toml"
serve fragagg --state "$folder/state"
aggregator=$url

for number in 1 2 3 4 5 6; do worker "steady-$number"; done
worker slow --throttle 0.2
worker killed
killed=$!
fragtrain submit "$folder/job.toml" --aggregator "$aggregator" --wait -o "$weights" \
  >"$folder/rounds.log" &
submitted=$!

rounds=$(sed -n 's/^rounds = //p' "$job")
wait_for "$folder/rounds.log" "^round $(((rounds + 9) / 10))\b" "$submitted"
kill -KILL "$killed" || true # a short job may have ended
wait "$submitted"
cat "$folder/rounds.log" >&2
fragtrain status --aggregator "$aggregator" --json
