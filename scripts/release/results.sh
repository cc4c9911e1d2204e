# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The results of the stages of ./release, which it keeps in the folder $logs for later runs.
: "${logs:?}"

clock() { printf '%3d:%02d' $(($1 / 60)) $(($1 % 60)); }

# record STAGE passed|FAILED COMMIT "ELAPSED USER SYSTEM", in whole seconds
record() { echo "${*:2}" >"$logs/$1.result"; }

passed() { [[ -e $logs/$1.result && $(<"$logs/$1.result") == passed* ]]; }

row() { printf '%-12s%-9s%-12s%9s%11s\n' "$@"; }

# Call it when this run ends, also if it is interrupted.
count_run() { echo $SECONDS >>"$logs/runs"; }

# summarize STAGE...: prints their results and times. Stages overlap, so the elapsed time of all is
# that of the runs, this one included.
summarize() {
  local stage outcome commit elapsed user system total=0 runs=()
  row stage result commit elapsed processor
  for stage; do
    [[ -e $logs/$stage.result ]] || { row "$stage" "not run"; continue; }
    read -r outcome commit elapsed user system <"$logs/$stage.result"
    row "$stage" "$outcome" "$commit" "$(clock "$elapsed")" "$(clock $((user + system)))"
    total=$((total + user + system))
  done
  [[ ! -e $logs/runs ]] || mapfile -t runs <"$logs/runs"
  runs+=("$SECONDS")
  elapsed=$(IFS=+ && echo "${runs[*]}")
  row all "" "${#runs[@]} run(s)" "$(clock $((elapsed)))" "$(clock $total)"
  echo "Minutes and seconds, on $(nproc) processors:$(grep -m1 '^model name' /proc/cpuinfo |
    cut -d: -f2)"
}
