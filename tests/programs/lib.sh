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

# signal_at INT|KILL PATH[:LINES] COMMAND...: sends the signal as soon as the command has made the
# path, with that many lines, and fails unless the signal ends it. Sets $out and $err.
signal_at() {
  local status=130
  [[ $1 == INT ]] || status=137
  expect $status "$FRAG_PYTHON" "$helpers/signal_at.py" "$@"
}

# held_download FILE CURL_ARGUMENTS...: downloads in the background, but stops reading after one
# byte until FILE.held is removed. The answer must exceed the buffers of sockets. Sets $stream to
# the process.
held_download() {
  touch "$1.held"
  (curl -fs "${@:2}" | {
    dd bs=1 count=1 status=none
    while [[ -e $1.held ]]; do sleep 0.05; done
    cat
  } >"$1") &
  stream=$!
  wait_until test -s "$1"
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
