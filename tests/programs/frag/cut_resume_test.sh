# SPDX-License-Identifier: Apache-2.0
#
# frag cut resumes an interrupted cut, also if its journal or store is damaged. The result equals
# that of an uninterrupted cut, byte for byte.
source "$(dirname "$0")/../lib.sh"

frag synth images --size 192x144 --classes 3 --per-class 12 --seed 3 >/dev/null
recipe=(--tile 64 --angles 0:315:45 --min-detail 2 --contrast stretch --split 60/20/20)
frag cut images whole "${recipe[@]}" >/dev/null

# same DATASET WHAT: the dataset equals the uninterrupted one.
same() {
  diff -r "$1" whole >difference || fail "$2: $(head -3 difference)"
  [[ ! -e $1.part ]] || fail "$2: $1.part still exists"
}

reused() { sed -n 's/.*, \([0-9,]*\) images reused.*/\1/p' cut.out; }
# resumes WHAT: the next run finishes the cut.
resumes() {
  frag cut images d "${recipe[@]}" >cut.out
  same d "$1"
}

# Two signals, then a run to the end. The journal has a title, and then a line for each image.
for signal in INT KILL; do
  for row in "2 1 6" "2 3 12" "1 18 34"; do
    read -r threads first second <<<"$row"
    for lines in $first $second; do
      signal_at $signal "d.part/journal.jsonl:$lines" \
        frag --threads "$threads" cut images d "${recipe[@]}"
      [[ $signal == KILL ]] || says "run the same command again"
      [[ ! -e d ]] || fail "SIG$signal left a dataset"
    done
    resumes "after SIG$signal"
    (($(reused) >= second - 1)) || fail "only $(reused) images were reused after SIG$signal"
    rm -rf d
  done
done

# Stops a cut near its end by a limit on file sizes, which the store exceeds.
stop_near_end() {
  rm -rf d d.part
  local limit=$(($(stat -c %s whole/store/00000.tar) * 8 / 10 / 1024))
  expect 5 bash -c 'trap "" XFSZ; ulimit -f '$limit'; exec "$@"' - frag cut images d "${recipe[@]}"
  [[ -s d.part/journal.jsonl ]] || fail "no journal"
}

stop_near_end; cp -r d.part kept.part
resumes "after a full disk"
(($(reused) > 18)) || fail "only $(reused) images were reused"

# the journal is truncated, also within its first line
size=$(stat -c %s kept.part/journal.jsonl)
for at in 0 1 100 $((size / 3)) $((size / 2 + 1)) $((size - 1)); do
  rm -rf d d.part && cp -r kept.part d.part && truncate -s $at d.part/journal.jsonl
  resumes "a journal truncated to $at bytes"
done
# the journal contains garbage
rm -rf d d.part && cp -r kept.part d.part
printf '{"name":7}\n\xff\xfe' |
  dd of=d.part/journal.jsonl bs=1 seek=$((size / 2)) conv=notrunc status=none
resumes "garbage in the journal"

# the store is truncated, missing or too long, or contains zeros in an image or a header
tar=d.part/store/00000.tar
length=$(stat -c %s kept.part/store/00000.tar)
for damage in "truncate -s $((length / 2)) $tar" "truncate -s 0 $tar" "rm $tar" \
  "truncate -s +1000000 $tar" \
  "dd if=/dev/zero of=$tar bs=1 seek=$((length / 2)) count=700 conv=notrunc status=none" \
  "dd if=/dev/zero of=$tar bs=1 seek=20 count=5 conv=notrunc status=none"; do
  rm -rf d d.part && cp -r kept.part d.part && $damage
  resumes "$damage"
done

# images changed and added between the two runs: the result is that of a single run
stop_near_end
cp images/cells/cells-001.png images/cells/cells-000.png
cp images/fibres/fibres-003.png images/cells/cells-005b.png
frag cut images d "${recipe[@]}" >/dev/null
rm -rf whole && frag cut images whole "${recipe[@]}" >/dev/null
same d "after changed images"

# a different recipe starts over
stop_near_end
frag cut images d "${recipe[@]:2}" --tile 48 >cut.out
[[ -z $(reused) ]] || fail "images of a different recipe were reused"
frag cut images other "${recipe[@]:2}" --tile 48 >/dev/null
diff -r d other || fail "a different recipe after an interrupted cut"

# --strict fails on an unreadable image that the interrupted run had left out
rm -rf d other whole && frag cut images whole "${recipe[@]}" >/dev/null
echo nothing >images/cells/aaa.png
stop_near_end
expect 3 frag cut images d "${recipe[@]}" --strict; says "cells/aaa.png"
[[ ! -e d && ! -e d.part ]] || fail "--strict left something"
rm images/cells/aaa.png

# a second frag cut on the same dataset is refused
rm -rf d other
mkdir -p d.part/store
exec 9<d.part; flock 9
expect 2 frag cut images d "${recipe[@]}"; says "another frag cut"
exec 9<&-
