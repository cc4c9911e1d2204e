# SPDX-License-Identifier: Apache-2.0
#
# Tests manifests/spark/ on a standalone Spark, installed in $1. tests/engines/run starts it.
prefix=$1
source "$(dirname "$0")/lib.sh"
PATH=$PATH:$prefix/bin
unset "${!SPARK_@}" "${!PYSPARK_@}"
export PYSPARK_PYTHON=$prefix/bin/python SPARK_CONF_DIR=$work/spark/conf
export SPARK_LOCAL_IP=127.0.0.1 SPARK_LOCAL_HOSTNAME=127.0.0.1 SPARK_LOCAL_DIRS=$work/spark/local
SPARK_HOME=$("$PYSPARK_PYTHON" "$prefix/bin/find_spark_home.py")
# Short-lived JVMs spend most of their time in the optimizing compiler.
export SPARK_HOME JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"

# One node with two cores, and one core per executor.
start_cluster() {
  local port
  port=$(free_port)
  mkdir -p spark/{conf,local,executors,events}
  cat >spark/conf/spark-defaults.conf <<CONF
spark.master spark://127.0.0.1:$port
spark.master.rest.enabled false
spark.executor.cores 1
spark.scheduler.minRegisteredResourcesRatio 1
spark.cores.max 2
spark.eventLog.enabled true
spark.eventLog.compress false
spark.eventLog.dir $work/spark/events
CONF
  spark-class org.apache.spark.deploy.master.Master --host 127.0.0.1 --port "$port" \
    --webui-port 0 >spark/master.log 2>&1 &
  eventually grep -qs "elected leader" spark/master.log
  spark-class org.apache.spark.deploy.worker.Worker --host 127.0.0.1 --webui-port 0 --cores 2 \
    --memory 2g --work-dir spark/executors "spark://127.0.0.1:$port" >spark/worker.log 2>&1 &
  node=$!
  eventually grep -qs "Successfully registered" spark/worker.log
}

program=$root/manifests/spark/frag_spark.py
# submit LOG ARGUMENT...
submit() { spark-submit "$program" "${@:2}" 2>"$1.err"; }

has_ended() { [[ $(ps -o state= -p "$1") != [RSD] ]]; } # PID

# Sets $driver, and $executor with its $worker.
start_workers() {
  FRAG_TOKEN=$(<frag.token) spark-submit "$program" worker --tasks 2 --aggregator "$aggregator" \
    --throttle 0.05 2>workers.err &
  driver=$!
  eventually all_are_training 2
  executor=$(first_of CoarseGrainedExecutorBackend "$node")
  worker=$(first_of " --keep keep" "$executor")
}

check_two_executors() { # LOG
  equal "$(grep -oP 'Finished task .*\(executor \K\d+' "$1.err" | sort -u | wc -l)" 2 "executors"
}

say "Start Spark on loopback"
start_cluster
grep -o "Running Spark version.*" spark/master.log
make_inputs
start_servers

say "One of two workers is killed"
submit_after_plain_workers 2 mean
start_workers
kill -KILL "$worker"
check_processes
wait "$driver"
grep -m 1 "fragtrain ended with status -9" workers.err || fail "no task failed"
check_two_executors workers
check_weights

say "The Python process of a task is killed, as to cancel it, and its worker ends with it"
submit_job 2 mean
start_workers
kill -KILL "$(ps -o ppid= -p "$worker" | xargs)"
wait_until has_ended "$worker"
wait "$driver"
check_weights

say "One of two executors is killed, and its worker ends with it"
submit_job 2 mean
start_workers
kill -KILL "$executor"
wait_until has_ended "$worker"
wait "$driver"
grep -m 1 -o "ExecutorLostFailure.*" workers.err || fail "no executor was lost"
check_weights

say "Workers that start after the job has ended exit at once"
FRAG_TOKEN=$(<frag.token) submit late worker --tasks 2 --aggregator "$aggregator" >late.out
grep "the newest job has ended" late.out || fail "late workers"

say "Embed in four parts"
submit embed embed --tasks 4 gels.frag --from run --features features
check_two_executors embed
check_features features

say "Predict in two parts"
submit predict predict --tasks 2 run gels.frag -o joined.csv
check_prediction

say "Invited workers compute an owner's features, and end"
embed_on_grid
submit invited worker --tasks 2 --invitation cluster.json
check_grid spark/executors/*/*/stderr

say "Sweep in two tasks"
submit sweep sweep --tasks 2 sweep.toml -o sweep
check_two_executors sweep
check_sweep sweep

say "Mistakes end with a status and a message"
# spark-submit writes all output of the program to its standard output.
refused() { # STATUS TEXT ARGUMENT...
  expect "$1" spark-submit "${@:3}"
  grep -F "$2" <<<"$out" || fail "\"$2\" is not in: $out"
}
refused 2 "set FRAG_TOKEN" "$program" worker --tasks 2 --aggregator "$aggregator" --token secret
refused 4 absent.frag "$program" embed --tasks 1 absent.frag --from run --features features
refused 2 "is outside" "$program" embed --tasks 2 gels.frag --from run --features ../features
refused 2 "is outside" "$program" sweep --tasks 2 sweep.toml -o ../sweep
mkdir bare
ln -s "$(command -v setpriv)" bare/
refused 4 "has no fragtrain" --conf "spark.executorEnv.PATH=$work/bare" "$program" sweep \
  --tasks 1 sweep.toml -o sweep
# All executors here share the driver's disk, so this guard is called directly.
PYTHONPATH=${program%/*} "$PYSPARK_PYTHON" -B -c '
from frag_spark import Path, sweep
status, message = sweep(Path("unshared/marker"), [], 1)
assert status == 4 and "does not see unshared" in message, (status, message)'

check_no_file_has_token
say "Everything worked as docs/operators/clusters.md describes."
