#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
#   tests/boinc_bare.sh
#
# A BOINC client in a bare Debian of this machine's release gets the application from a project and
# trains jobs with it. Needs root, mmdebstrap and a Debian mirror.
#
# FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
set -euo pipefail
(($# == 0)) || { sed -n '4,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2; }
tests=$(dirname "$(realpath "$0")")
FRAG_BIN_DIR=$(realpath "${FRAG_BIN_DIR:-$tests/../build/release/bin}")
export FRAG_BIN_DIR PYTHONPATH=$tests/programs
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

mmdebstrap --quiet --variant=essential --include=boinc-client \
  --customize-hook="/usr/bin/python3 -B '$tests/programs/fragtrain/boinc_bare_test.py' \"\$1\"" \
  "$release" /dev/null
