# SPDX-License-Identifier: Apache-2.0
#
# Shared by the shell tests: a temporary folder, the built programs on the PATH, and assertions.
set -euo pipefail
PATH=$FRAG_BIN_DIR:$PATH
FRAG_PYTHON=${FRAG_PYTHON:-python3}
helpers=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
work=$(mktemp -d)
cleanup() {
  local running
  running=$(jobs -p)
  [[ -z $running ]] || kill -9 $running 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
cd "$work"

fail() { echo "FAILED: $*" >&2; exit 1; }

# expect STATUS COMMAND...: runs the command and checks its exit status. Sets $out and $err.
expect() {
  local wanted=$1 status=0
  shift
  "$@" >stdout 2>stderr || status=$?
  out=$(<stdout) err=$(<stderr)
  [[ $status == "$wanted" ]] || fail "$* exited with $status, not $wanted: $err"
}

# says TEXT: fails unless the standard error of the last `expect` contains the text.
says() { [[ $err == *"$1"* ]] || fail "\"$1\" is not in: $err"; }

# wait_until COMMAND...: repeats the command until it succeeds, for at most two minutes.
wait_until() {
  for _ in $(seq 2400); do if "$@"; then return 0; fi; sleep 0.05; done
  fail "timeout: $*"
}

# interrupt_after SECONDS COMMAND...: sends SIGINT to the command, unless it has ended by then. Sets
# $status; its standard error is in stopped.err.
interrupt_after() {
  rm -f stopped.err
  "${@:2}" >/dev/null 2>stopped.err &
  local interrupted=$!
  # Until it opens that file, the child is a copy of this shell, which would clean up on a signal.
  until [[ -e stopped.err ]]; do sleep 0.001; done
  sleep "$1"
  kill -INT $interrupted 2>/dev/null || true
  status=0
  wait $interrupted || status=$?
}

# equal ACTUAL EXPECTED WHAT
equal() { [[ $1 == "$2" ]] || fail "$3: $1 is not $2"; }

# serve NAME COMMAND...: starts a server in the background and waits until it listens. Sets $url to
# its address and $pid to its process.
serve() {
  local name=$1
  shift
  : >"$name.log"
  "$@" >"$name.log" 2>"$name.err" &
  pid=$!
  for _ in $(seq 2400); do
    url=$(sed -n 's/.*listening on //p' "$name.log")
    [[ -z $url ]] || return 0
    kill -0 $pid 2>/dev/null || fail "$name ended: $(<"$name.err")"
    sleep 0.05
  done
  fail "$name did not start"
}

free_port() { "$FRAG_PYTHON" "$helpers/ports.py"; }

# For a configuration of nginx. As root, that of conda-forge would need a group that Debian lacks.
nginx_user() { ((EUID != 0)) || echo "user root root;"; }

# A small dataset of three classes with four images each; the images are in NAME.images.
small_dataset() { # NAME [SEED]
  frag synth "$1.images" --size 320x240 --per-class 4 --seed "${2:-1}" >synth.out
  frag cut "$1.images" "$1" --tile 64 --angles 0:330:110 --split 50/25/25 >cut.out
}
