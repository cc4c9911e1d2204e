#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Averages results into new weights: GB/s and peak memory, compared with numpy in memory. Reading,
# writing and hashing count; fsync is shown separately. Reports only, no pass criteria.
#
#   tests/benchmarks/aggregate_benchmark.sh [PARAMETERS]
#
# FRAG_BIN_DIR is the folder of the built programs (default: build/release/bin).
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
PATH=${FRAG_BIN_DIR:-$root/build/release/bin}:$PATH
peer=$root/tests/peers/fedavg_numpy.py
parameters=${1:-20e6}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

aggregate_benchmark make "$work" "$parameters" 12
for _ in 1 2 3; do
  printf 'numpy         12 results: '
  /usr/bin/python3 "$peer" "$parameters" 12
  aggregate_benchmark run "$work" mean 12
done
for rule in fedavgm fedadam median trimmed_mean norm_clip; do
  aggregate_benchmark run "$work" $rule 12
done
# 200 results, which repeat the twelve files, show how memory grows.
for rule in mean fedadam median; do aggregate_benchmark run "$work" $rule 200; done
