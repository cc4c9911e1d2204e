# SPDX-License-Identifier: Apache-2.0
#
# Tests manifests/htcondor/ on a personal HTCondor, installed in $1. tests/engines/run starts it.
prefix=$1/usr
source "$(dirname "$0")/lib.sh"
PATH=$PATH:$prefix/bin:$prefix/sbin
unset "${!_CONDOR_@}" "${!_condor_@}"
export CONDOR_CONFIG=$work/condor/config

# One node that claims two cores, whatever the machine has, and reacts within seconds.
start_pool() {
  mkdir -p condor/{log,spool,execute,lock,run}
  cat >"$CONDOR_CONFIG" <<CONFIG
RELEASE_DIR = $prefix
LIBEXEC = $prefix/libexec/condor
LOCAL_DIR = $work/condor
LOCK = $work/condor/lock
RUN = $work/condor/run
DAEMON_LIST = MASTER COLLECTOR NEGOTIATOR SCHEDD STARTD
CONDOR_HOST = 127.0.0.1
COLLECTOR_HOST = 127.0.0.1:$(free_port)
NETWORK_INTERFACE = 127.0.0.1
NETWORK_HOSTNAME = localhost
BIND_ALL_INTERFACES = false
ENABLE_IPV6 = false
USE_SHARED_PORT = false
ENABLE_URL_TRANSFERS = false
SEC_DEFAULT_AUTHENTICATION = REQUIRED
SEC_DEFAULT_AUTHENTICATION_METHODS = FS
ALLOW_READ = $(id -un)@*
ALLOW_WRITE = \$(ALLOW_READ)
ALLOW_DAEMON = \$(ALLOW_READ)
ALLOW_NEGOTIATOR = \$(ALLOW_READ)
ALLOW_ADMINISTRATOR = \$(ALLOW_READ)
NUM_CPUS = 2
RUNBENCHMARKS = false
UPDATE_INTERVAL = 2
SCHEDD_INTERVAL = 2
NEGOTIATOR_INTERVAL = 2
NEGOTIATOR_CYCLE_DELAY = 1
CONFIG
  condor_master -f &
  master=$!
  eventually has_slots
}
has_slots() { [[ $(condor_status -any -af MyType 2>/dev/null | sort) == *Machine*Scheduler* ]]; }

# submit FILE NAME=VALUE...: sets $cluster.
submit() {
  cluster=$(condor_submit -terse "htcondor/$1" cpus=1 memory=1GB disk=100MB "${@:2}")
  cluster=${cluster%%.*}
}

queue_is_empty() {
  ! condor_q -hold -af HoldReason | grep . || fail "a job is held"
  [[ -z $(condor_q -af ClusterId) ]]
}

pool_runs() { (first_of "$1" "$master") &>/dev/null; }            # TEXT
has_starts() { [[ $(condor_q "$1" -af NumJobStarts) == "$2" ]]; } # JOB STARTS
is_held() { [[ $(condor_q "$1" -af JobStatus) == 5 ]]; }          # JOB

start_workers() { # WORKERS
  submit worker.sub "aggregator=$aggregator" "token_file=$work/frag.token" "workers=$1" \
    "options=--throttle 0.05"
  eventually all_are_training "$1"
}

say "Start $(condor_version | head -n 1) on loopback"
install -D -m 644 -t htcondor "$root"/manifests/htcondor/* # as the packages have them
start_pool
make_inputs
start_servers

say "One of two workers is evicted"
submit_after_plain_workers 2 mean
start_workers 2
condor_vacate_job "$cluster.0"
check_processes
eventually queue_is_empty
grep "Job was evicted" "frag-worker-$cluster.log" || fail "no eviction"
check_weights

say "An evicted worker takes the optimizer's memory along"
submit_after_plain_workers 1 worker
start_workers 1
condor_vacate_job "$cluster.0"
eventually queue_is_empty
check_weights

say "A killed worker is started again"
submit_after_plain_workers 1 mean
start_workers 1
kill -KILL "$(first_of " --keep keep" "$master")"
eventually queue_is_empty
check_weights

say "A worker that starts after the job has ended exits at once"
submit worker.sub "aggregator=$aggregator" token_file=frag.token
eventually queue_is_empty
grep "the newest job has ended" "frag-worker-$cluster-0.out" || fail "a late worker"

say "Predict in two parts"
submit predict.sub "options=run gels.frag -o joined.csv" parts=2
eventually queue_is_empty
check_prediction

say "Embed in four parts, in a shared folder"
submit embed.sub dataset=gels.frag from=run parts=4
eventually queue_is_empty
check_features features

say "Embed in four parts that HTCondor carries; one is evicted while it waits for the mirror"
rm -r features
mirror_pid=$(first_of "fragd gels.frag" $$)
kill -STOP "$mirror_pid"
submit embed.sub "dataset=$mirror" from=run inputs=run parts=4
eventually pool_runs "embed --features features $mirror --from run --part 1/4"
condor_vacate_job "$cluster.0"
eventually grep "Job was evicted" "frag-embed-$cluster.log"
kill -CONT "$mirror_pid"
eventually queue_is_empty
missing=$(embed_here features)
sources=$(frag info gels.frag --json | jq '.fragments / .sources')
((missing < 3 * sources)) || fail "$missing fragments are missing, more than at three borders"
echo "the last run computed $missing fragments at the borders"
check_features features

say "Invited workers compute an owner's features, and leave the queue"
embed_on_grid
submit worker.sub "invitation=$work/cluster.json" workers=2
eventually queue_is_empty
check_grid "frag-worker-$cluster"-*.out

say "Sweep in two jobs"
submit sweep.sub sweep=sweep.toml jobs=2
eventually queue_is_empty
check_sweep sweep

say "Mistakes are refused, or held after one attempt with their message"
expect 1 condor_submit htcondor/worker.sub
says "name the aggregator"
submit worker.sub "aggregator=$aggregator"
eventually is_held "$cluster"
has_starts "$cluster" 1 || fail "a worker without a token was repeated"
grep "^fragtrain: .*token" "frag-worker-$cluster-0.err" || fail "no message about the token"
submit embed.sub dataset=absent.frag from=run inputs=run
eventually is_held "$cluster"
equal "$(condor_q "$cluster" -af HoldReason)" "fragtrain failed; read frag-embed-$cluster-0.err" \
  "the reason"
grep absent.frag "frag-embed-$cluster-0.err" || fail "no message about the dataset"

say "A worker gets its dataset from HTCondor, and its aggregator requires no token"
serve open fragagg --state open-rounds --port 0
condor_rm -all
fragtrain submit job.toml --aggregator "$url" >/dev/null
kill "$mirror_pid"
wait "$mirror_pid"
submit worker.sub "aggregator=$url" inputs=gels.frag "options=--data gels.frag"
eventually queue_is_empty
grep "the job has ended; 4 results taken" "frag-worker-$cluster-0.out" || fail "its results"

say "A job whose mirror is absent is held after four attempts"
submit embed.sub "dataset=$mirror" from=run
eventually is_held "$cluster"
has_starts "$cluster" 4 || fail "$(condor_q "$cluster" -af NumJobStarts) attempts"

check_no_file_has_token
say "Everything worked as docs/operators/clusters.md describes."
