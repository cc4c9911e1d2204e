#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
#   tests/boinc_real.sh PROJECT_DIR MASTER_URL KEY
#
# Trains a job with four clients of a real BOINC project on this machine. KEY is a volunteer's
# account key. The test changes the project's configuration and restarts it: use a spare project.
#
# FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
set -euo pipefail
(($# == 3)) || { sed -n '4,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2; }
tests=$(dirname "$(realpath "$0")")
export FRAG_BIN_DIR=${FRAG_BIN_DIR:-$tests/../build/release/bin} PYTHONPATH=$tests/programs
# Faults slow the first rounds down; the later ones show how long a round takes.
exec /usr/bin/python3 -B "$tests/programs/fragtrain/boinc_test.py" 4 7 \
  "$(realpath "$1")" "${2%/}" "$3"
