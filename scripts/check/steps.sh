# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Shows a long command as one line, and keeps its output in a log.

# Without a terminal, a step that still runs says so after each such number of seconds.
: "${FRAG_PROGRESS_SECONDS:=60}"

duration() { if (($1 < 60)); then echo "$1 s"; else echo "$(($1 / 60)) min $(($1 % 60)) s"; fi; }

# follow TITLE: reads the output of ninja, ctest or apt, and shows how far it has come.
follow() {
  local line status reached='' total=0 count=0 start=$SECONDS shown=$SECONDS
  while true; do
    IFS= read -r -t 1 line && status=0 || status=$?
    ((status == 0 || status > 128)) || break # above 128, a second has passed without a line
    if [[ $line =~ ^[\ []*([0-9]+)/([0-9]+) ]]; then
      reached="${BASH_REMATCH[1]} of ${BASH_REMATCH[2]}, "
    elif [[ $line =~ ^([0-9]+)\ upgraded,\ ([0-9]+)\ newly ]]; then
      total=$((BASH_REMATCH[1] + BASH_REMATCH[2])) count=0
    elif ((total > 0)) && [[ $line =~ ^(Get:|Unpacking\ |Setting\ up\ ) ]]; then
      reached="$((++count / 3)) of $total, " # each package has these three lines
    fi
    if [[ -t 1 ]]; then
      printf '\r\033[K%s: %s%s' "$1" "$reached" "$(duration $((SECONDS - start)))"
    elif ((SECONDS >= shown + FRAG_PROGRESS_SECONDS)); then
      printf '  %s%s\n' "$reached" "$(duration $((SECONDS - start)))"
      shown=$SECONDS
    fi
  done
}

# try_step TITLE LOG COMMAND...: returns the command's status.
try_step() {
  local title=$1 log=$2 start=$SECONDS status=0 outcome='done'
  [[ -t 1 ]] || printf '%s\n' "$title"
  "${@:3}" 2>&1 | tee "$log" | follow "$title" || status=$?
  ((status == 0)) || outcome=FAILED
  if [[ -t 1 ]]; then printf '\r\033[K%s: ' "$title"; else printf '  '; fi
  echo "$outcome after $(duration $((SECONDS - start)))"
  return $status
}

# step TITLE LOG COMMAND...: if the command fails, shows the end of its log and ends the script.
step() {
  try_step "$@" && return
  tail -n 60 "$2" >&2
  echo "The whole output is in $2" >&2
  exit 1
}
