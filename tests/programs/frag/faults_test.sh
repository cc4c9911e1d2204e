# SPDX-License-Identifier: Apache-2.0
#
# Errors of frag: the message names the cause, the exit status is that of docs/reference/errors.md,
# and no incomplete files remain.
source "$(dirname "$0")/../lib.sh"

frag synth images --size 320x240 --per-class 4 >/dev/null
cut=(frag cut images d --tile 64 --angles 0:330:30 --split 50/25/25)

# bad command lines
expect 2 frag; says "frag --help"
expect 2 frag cut images
expect 2 frag plan --size 2272
expect 2 frag plan --size 2272x1704 --overlap 1.5; says "overlap"
expect 2 frag plan --size 2272x1704 --fit snug; says "inscribed, largest, cover, whole"
expect 2 frag ct images d; says 'unknown command "ct"; did you mean cut?'
expect 2 frag cut images d --tiel 128; says 'unknown option --tiel; did you mean --tile?'
says "frag cut --help"
expect 2 frag cut images d --folds 5; says 'unknown option --folds here; it belongs to frag split'
expect 2 frag cut images d more; says 'too many arguments: more'
expect 2 frag --tile 5; says 'unknown option --tile before a command'
expect 2 frag cut images d --angles 0-345; says 'frag: angles "0-345": "0-345" is not'
expect 2 frag cut images d --channels grey; says 'did you mean gray?'

# recipes
printf 'angles = 0:345:15\n' >bare.toml
expect 3 "${cut[@]}" --recipe bare.toml; says 'strings need quotes: angles = "0:345:15"'
printf 'tile = 64\ntiel = 3\n' >typo.toml
expect 3 "${cut[@]}" --recipe typo.toml; says 'typo.toml:2:'; says '"tiel"'

# folders
expect 4 frag cut nowhere d; says nowhere
expect 4 frag info images; says "not a dataset"
expect 4 frag cut images/cells/cells-000.png d; says "is a file"
mkdir later.part; expect 4 frag info later; says "later.part"; says "to resume it"; rmdir later.part
mkdir empty && expect 3 frag cut empty d && says CLASS

# unreadable images are named and left out; with --strict they are an error
head -c 5000 images/cells/cells-000.png >images/cells/half.png
echo nothing >images/fibres/text.jpg
printf 'GIF89a..........' >images/fibres/animation.gif
expect 8 "${cut[@]}"
says "left out cells/half.png"; says "left out fibres/text.jpg"
says "animation.gif: a GIF file that cannot be read"
says "3 images were left out"; says "whole or in part"
equal "$(frag info d --json | jq .sources)" 12 "the other images"
# Repeating the command changes nothing. A different recipe is refused, and the message names the
# key. A folder that is not a dataset is never replaced, even with --force.
before=$(frag info d --json | jq -r .id)
expect 8 "${cut[@]}"
equal "$(frag info d --json | jq -r .id)" "$before" "the id after the same cut"
expect 2 frag cut images d --tile 96 --angles 0:330:30 --split 50/25/25
says "already exists with tile 64, not 96"; says "--force"
expect 2 "${cut[@]}" --in-place; says "leave out --in-place"
expect 2 "${cut[@]}" --strip --in-place
expect 2 frag cut images e --anonymous --in-place; says "anonymous"
mkdir mine && echo precious >mine/thesis
expect 2 frag cut images mine --force; says "not a dataset"
mv mine d2.part && expect 2 frag cut images d2 --tile 64; says thesis
equal "$(<d2.part/thesis)" precious "a file of the user"
rm -rf d
expect 3 "${cut[@]}" --strict; says "cells/half.png"
[[ ! -e d && ! -e d.part ]] || fail "--strict left something"
rm images/cells/half.png images/fibres/text.jpg images/fibres/animation.gif

# too few groups for the splits are an error
mkdir -p pair/a pair/b
cp images/cells/cells-000.png pair/a && cp images/fibres/fibres-000.png pair/b
expect 3 frag cut pair d --tile 64 --split "3 folds"; says '2 specimens for 3 splits'
[[ ! -e d && ! -e d.part ]] || fail "a failed split left something"

mkdir -p few/a few/b && cp images/cells/* few/a && cp images/fibres/fibres-00[01].png few/b
expect 0 frag cut few one --tile 64 --angles 0 --split train
equal "$(frag info one --json | jq -c '.splits | keys')" '["train"]' "a single split"
frag check one >/dev/null
frag report one -o one.html >/dev/null
frag pack one -o one.shards >/dev/null
frag preview one -o one.png >/dev/null
{ printf 'P5 256 256 255\n'; head -c 65536 /dev/zero; } >pair/b/flat.pgm
expect 3 frag cut pair d --tile 64 --min-detail 5 --split "3 folds"
says '2 specimens for 3 splits'
says "1 image left out before, for example b/flat.pgm: none of its"; says "min_detail"

expect 4 frag preview one -o nodir/x.png; says "nodir: the folder to write to does not exist"
expect 2 frag preview one -o x.png --angle 31; says "which are 0"
expect 4 frag preview one -o x.png --source nothing.png; says "frag info --sources"
expect 0 frag preview one -o x.PNG --source "$(frag info one --sources | sed -n '3s/.*\t//p')"
expect 0 frag pack one -o one.jpg --format jpeg

# files without read permission are named and left out (root can read everything, so drop it)
cp "$(command -v frag)" frag.copy; chmod 755 "$work" frag.copy
mkdir -m 777 open; cp -r images open/images; chmod -R a+rX open
chmod 0 open/images/cells/cells-000.png
cp -r images/cells open/images/closed; chmod 0 open/images/closed
# Another user could not read what frag needs from root's home, such as conda's libraries.
unprivileged=() rights=-dac_override,-dac_read_search
[[ $(id -u) != 0 ]] || unprivileged=(setpriv "--bounding-set=$rights" "--inh-caps=$rights")
expect 8 "${unprivileged[@]}" "$work/frag.copy" cut open/images open/d --tile 64 --angles 0
says "left out cells/cells-000.png: no permission to read it"
says "left out closed/: no permission"
chmod 700 open/images/closed  # or only root could remove it
equal "$(frag info open/d --json | jq .sources)" 11 "the readable images"

# a full disk: no file may grow beyond 200 KiB
expect 5 bash -c 'trap "" XFSZ; ulimit -f 200; exec "$@"' - "${cut[@]}"
says "store/00000.tar"; says "run the same command again"
[[ ! -e d ]] || fail "a full disk left an incomplete dataset"
frag cut images whole --tile 64 --angles 0:330:30 --split 50/25/25 >/dev/null
"${cut[@]}" >cut.out
grep -q "reused from an interrupted cut" cut.out || fail "not resumed after a full disk"
cmp d/SHA256SUMS whole/SHA256SUMS || fail "a cut resumed after a full disk differs"
[[ ! -e d.part ]] || fail "a finished cut left d.part"
expect 5 bash -c 'trap "" XFSZ; ulimit -f 20; exec "$@"' - frag sample d --count 300 -o s.tar
[[ ! -e s.tar && ! -e s.tar.part ]] || fail "a full disk left an incomplete sample"
expect 5 frag sample d --split train --count 300 -o /dev/full
rm -rf d

# an interrupted cut leaves no dataset, and the next run finishes it (more in cut_resume_test.sh)
upright=(frag --threads 1 cut images d --tile 64 --angles 0)
signal_at INT d.part/journal.jsonl:4 "${upright[@]}"
[[ ! -e d ]] || fail "an interrupted cut left an incomplete dataset"
rm -rf d.part
signal_at KILL d "${upright[@]}"
(cd d && sha256sum --quiet -c SHA256SUMS) || fail "a killed cut left a damaged dataset"
rm -rf d
for moment in d.part d.part/journal.jsonl:4 d.part/dataset.json d.part/SHA256SUMS; do
  signal_at KILL $moment "${upright[@]}"
  [[ ! -e d ]] || fail "a cut that was killed at $moment left a dataset"
done
"${upright[@]}" >/dev/null
equal "$(frag info d --json | jq .sources)" 12 "a cut after killed cuts"

# errors state the limit, or the names that exist
expect 3 frag sample d --count 999999999 --ids; says "at most"
expect 4 frag sample d --split trian --ids; says "train"
expect 2 frag sample d; says "--ids"
expect 2 frag sample d --ids --part 0/3; says "1/8"
expect 2 frag sample d --ids --policy statik; says "random, static, dynamic, hybrid"
expect 2 frag sample d --ids --side test; says "add a holdout or a fold"
expect 4 frag sample d --ids --fold 7; says "train"
expect 4 frag sample d --ids --balance nowhere:1; says "nowhere"
serve ended fragd d --port 0; kill $pid; wait $pid
expect 6 frag sample "$url" --count 5 -o s.tar; says "${url#http://}"
[[ ! -e s.tar ]] || fail "a failed fetch left a file"
