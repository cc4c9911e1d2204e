# SPDX-License-Identifier: Apache-2.0
#
# frag cut: adding images, --force, --anonymous, --in-place, and what it prints.
source "$(dirname "$0")/../lib.sh"

frag synth images --size 320x240 --per-class 4 >/dev/null
recipe=(--tile 64 --angles 0:330:30 --split 50/25/25)
frag cut images d "${recipe[@]}" >out
grep -q "^12 sources added" out || fail "the number of sources is missing: $(<out)"
grep -q "^report d.report.csv" out || fail "the path of the report is missing"
equal "$(wc -l <d.report.csv)" 13 "lines of the report"

# the same command again, with and without the recipe, changes nothing
id=$(frag info d --json | jq -r .id)
frag cut images d "${recipe[@]}" >out
grep -q "12 images already in the dataset" out || fail "$(<out)"
frag cut images d >/dev/null
equal "$(frag info d --json | jq -r .id)" "$id" "the id if nothing is new"

# new images are appended; the old rows stay the same byte for byte
cp d/sources.jsonl before; cp d/store/00000.tar before.tar
frag synth more --size 320x240 --per-class 2 --seed 9 >/dev/null
for file in more/*/*; do
  class=$(basename "$(dirname "$file")")
  cp "$file" "images/$class/new-$(basename "$file")"
done
frag cut images d >out
grep -q "^6 sources added, 12 images already in the dataset" out || fail "$(<out)"
cmp <(head -12 d/sources.jsonl) before || fail "the old rows changed"
cmp d/store/00000.tar before.tar || fail "the old shard changed"
equal "$(frag info d --json | jq -r .parent)" "$id" "the parent"
(cd d && sha256sum --quiet -c SHA256SUMS) || fail "SHA256SUMS after new images"
frag verify d >/dev/null
frag info d | grep -q '^parent' || fail "frag info does not show the parent"

# --force starts over
grown=$(frag info d --json | jq -r .id)
frag cut images d "${recipe[@]}" --force >/dev/null
equal "$(frag info d --json | jq -r .parent)" null "the parent after --force"
[[ $(frag info d --json | jq -r .id) != "$grown" ]] || fail "--force kept the dataset"
[[ ! -e d.part ]] || fail "--force left d.part"

# excluded fragments are counted
frag cut images kept "${recipe[@]}" --min-detail 12 >out
told=$(frag info kept --json)
equal "$(jq '[.splits[][].fragments] | add' <<<"$told")" "$(jq .kept <<<"$told")" "kept by class"
equal "$(jq '.kept + .left_out' <<<"$told")" "$(jq .fragments <<<"$told")" "kept and left out"

# --anonymous: no file in the folder contains an image's name; the key is outside the folder
frag cut images hidden "${recipe[@]}" --anonymous --strip >out
grep -q "^key    hidden.key.csv" out || fail "the path of the key is missing"
grep -rqE 'cells-0|new-|fibres-0' hidden && fail "an anonymous dataset contains a name"
equal "$(stat -c %a hidden.key.csv)" 600 "the mode of the key"
frag info hidden | grep -q "anonymous" || fail "frag info does not say that it is anonymous"
frag cut images hidden --anonymous --strip >out
grep -q "18 images already in the dataset" out || fail "$(<out)"
expect 0 frag check hidden
[[ $out != *"warning   name"* ]] || fail "frag check takes hashes for names: $out"
frag report hidden -o hidden.html >/dev/null
! grep -qE 'cells-0|new-|fibres-0' hidden.html || fail "the report contains a name"
mv hidden.key.csv away
expect 4 frag cut images hidden --anonymous --strip; says "hidden.key.csv is missing"
mv away hidden.key.csv
frag cut images hidden >out; grep -q "18 images already in the dataset" out || fail "$(<out)"
expect 2 frag cut images d --anonymous; says "not anonymous"; says "leave out --anonymous"

# notes: only one class, shares that do not sum to 100, splits that miss their share; the report
# lists files that are not images
mkdir -p high; cp -r images high/smears; echo x >images/notes.txt
expect 0 frag cut high surveyed --tile 64 --angles 0; says "cells, fibres, network are the classes"
expect 0 frag cut high deep --tile 64 --angles 0 --split 70/15 --no-survey
says "note: all images are of one class"
says "note: the shares 70/15 sum to 85"
expect 0 frag cut images odd --tile 64 --angles 0 --split 90/10
says "note: train/test have"; says "not 90.0/10.0 % as requested"
grep -q '^notes.txt,not a source' odd.report.csv || fail "the report does not list notes.txt"
expect 0 frag plan images --tile 64 --angles 0 --split 90/10; says "note: train/test have"

# --in-place: images are not copied, a changed image is reported by name, and fragd refuses to serve
frag cut images place "${recipe[@]}" --in-place >/dev/null
equal "$(frag info place --json | jq -r .in_place)" "$(realpath images)" "in place"
expect 2 fragd place --port 0; says "in place"
frag sample place --split train --count 30 -o /dev/null
for file in images/*/*; do cp images/cells/cells-000.png "$file.new" && mv "$file.new" "$file"; done
expect 3 frag sample place --split train --count 30 -o /dev/null; says "was changed after frag cut"
rm images/cells/cells-001.png; expect 3 frag verify place; says "restore the images named above"
