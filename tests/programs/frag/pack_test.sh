# SPDX-License-Identifier: Apache-2.0
#
# frag pack: interruptions, a full disk, several processes; frag verify on the results.
source "$(dirname "$0")/../lib.sh"

frag synth images --size 192x144 --per-class 4 >/dev/null
frag cut images set --tile 64 --angles 0:330:110 --split 50/25/25 >/dev/null
pack=(frag pack set -o out --shard-fragments 40 --format png)
frag pack set -o whole --shard-fragments 40 --format png >/dev/null
same() { diff -r out whole >/dev/null || fail "$1: differs from an uninterrupted export"; }
only_complete() { # every tar under its final name is complete and has an index
  local tars=(out/*.tar)
  [[ -e ${tars[0]} ]] || return 0
  for tar in "${tars[@]}"; do [[ -e ${tar%.tar}.index.jsonl ]] || fail "$tar has no index"; done
  expect 0 frag verify "${tars[@]}"
}

# a summary; repeating the command changes nothing
expect 0 "${pack[@]}"; [[ $out == *"train"*"shards"* ]] || fail "the summary: $out"
same "a second run"
expect 0 "${pack[@]}"; [[ $out == *"were already there"* ]] || fail "$out"
expect 0 frag verify out; [[ $out == *intact* ]] || fail "$out"

# the number of threads does not change the bytes
rm -rf out
frag --threads 1 pack set -o out --shard-fragments 40 --format png >/dev/null; same "one thread"

# Before the first shard, within one, between an index and its tar, and before the manifest has it.
moments=(pack.json train-000001.tar.part train-000002.index.jsonl train-000003.tar)

# SIGINT: status 130, no incomplete files, and the next run finishes the export
rm -rf out
for moment in "${moments[@]}"; do
  signal_at INT "out/$moment" "${pack[@]}"; says "run the same command again"
  equal "$(find out -name '*.part')" "" "incomplete files after an interruption"
  only_complete
done
expect 0 "${pack[@]}"; [[ $out == *"were already there"* ]] || fail "not resumed: $out"
same "after interruptions"

# SIGKILL
rm -rf out
for moment in "${moments[@]}"; do
  signal_at KILL "out/$moment" "${pack[@]}"
  only_complete
done
expect 0 "${pack[@]}"; [[ $out == *"were already there"* ]] || fail "not resumed: $out"
same "after kills"
frag pack set -o folders-whole --layout imagefolder >/dev/null
images=(folders-whole/train/fibres/*)
for moment in "train.part/fibres/${images[5]##*/}" train.part/metadata.csv:2 train; do
  signal_at KILL "folders/$moment" frag pack set -o folders --layout imagefolder
done
frag pack set -o folders --layout imagefolder >/dev/null
diff -r folders folders-whole >/dev/null || fail "an image folder after kills"

# a full disk: no file may grow beyond 100 KiB; with enough space, the next run finishes the export
rm -rf out
expect 5 bash -c 'trap "" XFSZ; ulimit -f 100; exec "$@"' - "${pack[@]}"; says "train-000000.tar"
equal "$(find out -name '*.tar' -o -name '*.part')" "" "files after a full disk"
expect 3 frag verify out; says "the export is unfinished"; says "run the same frag pack again"
[[ $out == *"NOT FINISHED"* && $err != *damaged* ]] || fail "verify: $out $err"
"${pack[@]}" >/dev/null; same "after a full disk"

# parts made in one folder, in any order and in parallel, form one export
for part in 3 1 4 2; do frag pack set -o parts --format raw --part $part/4 >/dev/null & done; wait
expect 0 frag verify parts
total=$(frag info set --json | jq .fragments)
equal "$(cat parts/*.index.jsonl | jq -r .key | sort -u | wc -l)" "$total" "different fragments"
equal "$(cat parts/*.index.jsonl | wc -l)" "$total" "fragments"
for sums in parts/SHA256SUMS-*; do
  (cd parts && sha256sum --quiet -c "${sums#parts/}") || fail "$sums"
done
expect 2 frag pack set -o parts --format raw --part 1/3; says "another --part"

# a folder with another export or with other files, and wrong names and options
expect 2 "${pack[@]}" --seed 9; says "another --seed"; says "--force"
expect 0 "${pack[@]}" --seed 9 --force; "${pack[@]}" --force >/dev/null; same "started over"
mkdir mine && echo keep >mine/notes.txt
expect 2 frag pack set -o mine; says "notes.txt"
expect 4 frag pack set -o new --split trian; says "train, val, test"
expect 4 frag pack nowhere -o new; says "not a dataset"
expect 3 frag pack set -o new --count 99999999; says "at most"
expect 2 frag pack set -o new --format gif; says "raw, png, jpg"
expect 2 frag pack set -o new --layout tree; says "webdataset, imagefolder, coordinates"
expect 2 frag pack set -o new --layout imagefolder --format raw; says "imagefolder"
expect 2 frag pack set -o new --layout coordinates --format png; says "--format"
expect 2 frag pack set -o new --quality 80; says "--format jpg"
expect 2 frag pack set -o new --part 9/8; says "1/8"
[[ ! -e new ]] || fail "a refused export created its folder"
expect 4 frag verify mine; says "not a dataset"

# a second process on the same export
mkdir busy
exec 9>busy/.pack.lock; flock 9
expect 6 frag pack set -o busy --format raw; says "another frag pack"
exec 9>&-
expect 0 frag pack set -o busy --format raw
expect 0 frag verify busy
