# SPDX-License-Identifier: Apache-2.0
#
# Shared by the tests of engines: the inputs, what plain processes make of them, and the checks.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=../programs/lib.sh
source "$root/tests/programs/lib.sh"
export HOME=$work
unset FRAG_TOKEN "${!XDG_@}"

# The engines end their own processes, so they get a signal that they can handle.
end() {
  local status=$? running
  ((status == 0)) || find . -name '*.err' -size +0 -exec tail -v -n 15 {} + >&2
  mapfile -t running < <(jobs -p)
  kill "${running[@]}" 2>/dev/null || true
  kill -CONT "${running[@]}" 2>/dev/null || true
  wait
  cleanup
}
trap end EXIT

say() { printf '\n== %s\n' "$*"; }

# eventually COMMAND...: repeats the command until it succeeds, for at most five minutes.
eventually() {
  local last=$((SECONDS + 300))
  until "$@"; do
    ((SECONDS < last)) || fail "timeout: $*"
    sleep 0.5
  done
}

# family PID: that process and all its descendants, one per line.
family() {
  local child
  echo "$1"
  for child in $(ps -o pid= --ppid "$1"); do family "$child"; done
}

# first_of TEXT PID: the first process of that family whose command line has the text.
first_of() {
  local member
  for member in $(family "$2"); do
    [[ $(ps -ww -o args= -p "$member") != *"$1"* ]] || { echo "$member" && return; }
  done
  fail "no process has \"$1\""
}

# The parts of `embed` end within sources, because four does not divide their number.
make_inputs() {
  frag synth images --size 192x128 --per-class 5 >/dev/null
  frag cut images gels.frag --tile 32 --angles 0,30 --split 60/20/20 >/dev/null
  fragtrain fit gels.frag --input 32 --epochs 1 --count 60 --threads 1 -o run >/dev/null
  cat >sweep.toml <<TOML
dataset = ["gels.frag"]
input = 32
epochs = 2
count = 90
[grid]
learning_rate = [0.01, 0.03]
optimizer = ["sgd", "nesterov"]
TOML
}

# Sets $aggregator and $mirror. Workers get frag.token.
start_servers() {
  (umask 077 && fragagg token add pool --state rounds >frag.token)
  submit_token=$(fragagg token add anna --role submit --state rounds)
  serve mirror fragd gels.frag --port 0
  mirror=$url
  serve aggregator fragagg --state rounds --port 0
  aggregator=$url
}

as_submitter() { FRAG_TOKEN=$submit_token fragtrain "$@" --aggregator "$aggregator"; }

# job_has FILTER: whether the status of the newest job satisfies this filter of jq.
job_has() { as_submitter status --json | jq -e "$1" >/dev/null; }

submit_job() { # NODES STATE
  cat >job.toml <<TOML
mirrors = ["$mirror"]
input = 32
nodes = $1
rounds = 4
quorum = 1.0
lease_s = 5
[local]
state = "$2"
[sample]
count = 480
TOML
  as_submitter submit job.toml >/dev/null
}

# Lets one plain worker per node do a job, keeps its weights, and submits the same job again.
submit_after_plain_workers() { # NODES STATE
  local number workers=()
  submit_job "$@"
  as_submitter job pause >/dev/null
  for number in $(seq "$1"); do
    FRAG_TOKEN=$(<frag.token) fragtrain worker --aggregator "$aggregator" --threads 1 \
      >"plain-$number.out" &
    workers+=($!)
    eventually grep -qs "waiting for a task" "plain-$number.out"
  done
  as_submitter job resume >/dev/null
  for number in "${workers[@]}"; do wait "$number"; done
  as_submitter status --weights plain.safetensors >/dev/null
  submit_job "$@"
}

# Whether all workers have delivered a result and are in another task.
all_are_training() { # WORKERS
  job_has "[.workers[] | select(.state == \"training\" and .taken > 0)] | length == $1"
}

check_weights() {
  as_submitter status --weights engine.safetensors
  job_has '.state == "finished" and (.stopped | not)' || fail "the job has not finished"
  job_has '[.history[].reissued] | add > 0' || fail "no task was interrupted"
  cmp plain.safetensors engine.safetensors || fail "the weights differ from those of plain workers"
  echo "the weights equal those of plain workers, byte for byte"
}

# The parts have left nothing to compute for joined.csv.
check_prediction() {
  fragtrain predict run gels.frag -o joined.csv --part 1/1 | grep "added 0" || fail "missing parts"
}

# embed_here FOLDER: computes the features that it lacks, and prints their number.
embed_here() {
  fragtrain embed gels.frag --from run --features "$1" --precision full --threads 1 --json |
    jq .computed
}

check_features() { # FOLDER
  [[ -d one-run ]] || echo "one run computes $(embed_here one-run) fragments"
  diff -r one-run "$1" || fail "the features differ from those of one run"
  echo "the features equal those of one run, byte for byte"
}

# Starts an owner's `embed` on a grid without workers, and sets $owner. Workers get cluster.json.
embed_on_grid() {
  serve grid fragagg --state grid --port 0 --address "127.0.0.1:$(free_port)"
  eventually grep -qs "connect to" grid.log grid.err
  mv "$(fragagg invite cluster --state grid)" cluster.json
  fragtrain embed gels.frag --from run --features from-grid --precision full --threads 1 \
    --workers-only --invitation "$(fragagg invite anna --role submit --state grid)" 2>owner.err &
  owner=$!
  eventually grep -qs "no worker" owner.err
}

check_grid() { # OUTPUT_OF_WORKER...
  wait "$owner"
  grep -m 1 ": features, .* taken" "$@" || fail "no worker has computed features"
  ! grep "is computed here" owner.err || fail "the owner has computed a part"
  check_features from-grid
  ! grep -rlF "$(jq -er .token cluster.json)" --devices=skip --exclude=cluster.json . ||
    fail "these files have the token of the invitation"
}

check_sweep() { # FOLDER
  local best runs=0
  fragtrain sweep sweep.toml -o one-process --threads 1 >/dev/null
  cat "$1/sweep.csv"
  equal "$(cut -d , -f 1-3 "$1/sweep.csv")" "$(cut -d , -f 1-3 one-process/sweep.csv)" "the ranks"
  for best in one-process/run-*/best.safetensors; do
    cmp "$best" "$1/${best#*/}" || fail "a run differs from that of one process"
    runs=$((runs + 1))
  done
  equal "$runs" 4 "the number of runs"
  echo "ranks and weights equal those of one process"
}

# Call it while workers run.
check_processes() {
  local pids
  pids=$(family $$ | paste -s -d ,)
  ps -ww -o args= -p "$pids" >commands.txt
  grep -q "fragtrain.* worker " commands.txt || fail "no worker is among the processes"
  ! grep -qFf frag.token commands.txt || fail "a command line has the token"
  ss -Hlntup | grep -E "pid=(${pids//,/|})," >sockets.txt
  ! awk '{print $5}' sockets.txt | grep -vE '^(\[::ffff:)?127\.0\.0\.1]?:' ||
    fail "these sockets are not on loopback"
}

check_no_file_has_token() {
  ! grep -rlFf frag.token --devices=skip --exclude=frag.token . || fail "these files have the token"
}
