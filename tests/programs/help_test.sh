# SPDX-License-Identifier: Apache-2.0
#
# Every program and subcommand has --help, which fits a screen and has an example, and --version.
# Both print to standard output and exit with 0.
source "$(dirname "$0")/lib.sh"

export COLUMNS=80
programs=(frag fragd fragagg fragboinc)
[[ ! -x $FRAG_BIN_DIR/fragtrain ]] || programs+=(fragtrain)
for program in "${programs[@]}"; do
  expect 0 "$program" --version; [[ $out == "$program "* ]] || fail "$program --version: $out"
  expect 0 "$program" --help; [[ $out == *Example:* ]] || fail "$program --help has no example"
  (($(wc -l <<<"$out") <= 40)) || fail "$program --help is too long; name its main commands"
  expect 0 "$program" --help-all
  commands=$(sed -n '/^Commands.*:$/,/^$/s/^  \([a-z]\+\) .*/\1/p' <<<"$out" | sort)
  equal "$commands" "$("$program" help --json | jq -r '.commands[]' | sort)" "commands of $program"
  (($(wc -w <<<"$commands") <= 10)) || [[ $out != *$'\nCommands:'* ]] ||
    fail "a command of $program has no group; add it to group_commands()"
  if [[ $program == frag ]]; then  # one_name_test.sh tests the commands that it passes on
    commands=$(frag help --json | jq -r '(.commands - .passed_on)[]')
  fi
  command=
  for command in $commands; do
    expect 0 "$program" "$command" --help
    [[ $out == *"Example:"*"$program $command"* ]] || fail "$program $command --help has no example"
    (($(wc -l <<<"$out") <= 40)) || fail "$program $command --help is long; name its main_options()"
    if [[ $command == auto || $command == cut ]]; then
      [[ $out == *"  --labels "* ]] || fail "$command --help lacks --labels"
    fi
    shown=$out
  done
  if [[ $command ]]; then
    expect 0 "$program" help "$command"
    [[ $out == "$shown" ]] || fail "$program help $command differs from $program $command --help"
    expect 0 "$program" "$command" --version
  fi
  expect 0 "$program" help; [[ $out == *Example:* ]] || fail "$program help has no example"
  expect 0 "$program" version; [[ $out == "$program "* ]] || fail "$program version: $out"
  expect 2 "$program" --no-such-option; says "--help"
  status=0; "$program" --help >/dev/full 2>/dev/null || status=$?
  equal $status 5 "$program --help on a full device"
done

# fragtrain explains the commands of its two helpers by itself, with the same words
if [[ -x $FRAG_BIN_DIR/fragtrain ]]; then
  mkdir alone && cp "$FRAG_BIN_DIR/fragtrain" alone/
  learn=$FRAG_BIN_DIR/../libexec/libfrag/fragtrain-learn
  for words in "fit --help-all" "auto -h" "help worker" "--complete export --to q"; do
    equal "$(alone/fragtrain $words)" "$("$learn" $words)" "fragtrain $words"
  done
  measure=${learn%learn}measure
  equal "$(alone/fragtrain study -h)" "$("$measure" study -h)" "fragtrain study -h"
  [[ $(ldd "$measure") != *torch* ]] || fail "measure, count and study would wait for LibTorch"
fi

# a line has one default, that of its own command, and does not lean on the line before it
for command in $(frag help --json | jq -r '.commands[]'); do
  [[ -x $FRAG_BIN_DIR/fragtrain ]] || break
  faults=$(frag help "$command" --json | jq -r '.options[] |
    select(.help | test("default:.*default:|^The same|these points")) | .label')
  equal "$faults" "" "lines of frag $command --help"
done

# help lines state the defaults
expect 0 frag cut --help-all
for default in 256 0:355:5 70/15/15 folder; do
  [[ $(tr -s ' \n' ' ' <<<"$out") == *"default: $default)"* ]] ||
    fail "frag cut --help-all does not state the default $default"
done
