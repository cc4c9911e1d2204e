# SPDX-License-Identifier: Apache-2.0
#
# Two mirrors and curl: equal answers, ranges, errors and a clean stop.
source "$(dirname "$0")/../lib.sh"

small_dataset one
serve a fragd one --port 0; a=$url a_pid=$pid
serve b fragd one --port 0; b=$url b_pid=$pid

# both mirrors and the dataset folder give the same sample
query='v1/sample?split=train&count=60&seed=7&format=raw'
curl -fsS "$a/$query" -o sample.tar
curl -fsS "$b/$query" | cmp - sample.tar || fail "two mirrors differ"
frag sample one --count 60 --seed 7 -o - | cmp - sample.tar || fail "mirror and folder differ"
frag sample one --count 60 --seed 7 --ids >ids
frag sample "$a" --count 60 --seed 7 --ids | cmp - ids || fail "the ids from a mirror differ"

# the same for every policy, with a class name that must be escaped in a URL
frag synth made --size 160x160 --per-class 6 >/dev/null
mkdir odd && mv made/cells "odd/a, b: 50%" && mv made/fibres odd/plain
frag cut odd odd.frag --tile 64 --angles 0:90:45 --split 75/25 >/dev/null
serve c fragd odd.frag --port 0; c=$url
agree() {
  frag sample odd.frag "$@" -o expected.tar
  frag sample "$c" "$@" -o - | cmp - expected.tar || fail "mirror and folder differ: $*"
}
agree --policy static --part 2/3
agree --policy dynamic --part 1/3 --round 4 --count 20 --balance none
agree --policy hybrid --part 1/2 --round 4 --count 20 --keep 0.5
agree --holdout 0.3 --count 12 --round 2
agree --holdout 0.3 --side test
agree --balance 'a%2C b%3A 50%25:3,plain:1' --count 24
echo '[{"a, b: 50%": 1, "plain": 0}, {"a, b: 50%": 1, "plain": 2}]' >weights.json
agree --weights weights.json --part 2/2 --count 9
frag sample "$c" --weights weights.json --part 1/2 --count 9 -o first.tar
classes=$(tar xOf first.tar --wildcards '*.cls')
equal "$classes" 000000000 "class weights of the first partition"

# files: complete, by range, and 304 if unchanged
for file in dataset.json sources.jsonl SHA256SUMS store/00000.tar; do
  curl -fsS "$a/files/$file" | cmp - "one/$file" || fail "$file differs"
done
size=$(stat -c %s one/store/00000.tar)
for range in 0-0 100-1999 5000- -700 "100-$((size + 5000))"; do
  curl -fsS -r "$range" "$a/files/store/00000.tar" >part
  curl -fsS -r "$range" "file://$PWD/one/store/00000.tar" >expected 2>/dev/null ||
    tail -c +101 one/store/00000.tar >expected
  cmp part expected || fail "range $range"
done
code() { curl -s -o /dev/null -w '%{http_code}' "$@"; }
equal "$(code -r "$size-" "$a/files/store/00000.tar")" 416 "a range after the end"
etag=$(curl -fsSI "$a/files/store/00000.tar" | tr -d '\r' | sed -n 's/^ETag: //p')
equal "$etag" "\"$(sha256sum <one/store/00000.tar | cut -c1-64)\"" "ETag"
equal "$(code -H "If-None-Match: $etag" "$b/files/store/00000.tar")" 304 "an unchanged file"
head -c 3000 one/store/00000.tar >resumed
curl -fsS -C - -o resumed "$b/files/store/00000.tar"
cmp resumed one/store/00000.tar || fail "a download resumed on another mirror differs"

# errors are problem+json
curl -s "$a/v1/sample?split=nope" -D head -o answer
jq -e '.status == 404 and (.detail | contains("nope"))' answer >/dev/null || fail "$(<answer)"
grep -qi '^content-type: application/problem+json' head || fail "the content type of an error"
equal "$(code --path-as-is "$a/files/../one/dataset.json")" 404 "a path outside the dataset"
equal "$(code -X POST "$a/v1/dataset")" 405 "a wrong method"
equal "$(curl -fsS "$a/healthz")" ok "health"

# a client that disconnects early, and one that stops sending, do not affect others
big="$a/v1/sample?split=train&count=4000&seed=7&repeats=1"
curl -s "$big&format=png" | head -c 1 >/dev/null && fail "the client read the whole sample"
exec 7<>"/dev/tcp/127.0.0.1/${a##*:}"; printf 'GET /hea' >&7
equal "$(curl -fsS --max-time 5 "$a/healthz")" ok "health next to a slow sender"
exec 7>&-

# a port in use and a missing dataset are errors
expect 6 fragd one --port "${a##*:}"; says "${a##*:}"
expect 4 fragd nowhere --port 0; says "not a dataset"

# SIGTERM stops cleanly, also while a client reads a sample
held_download slow.tar "$big"
kill -TERM $a_pid
drains() { [[ $(code "$a/v1/dataset") == 503 ]]; }
wait_until drains
rm slow.tar.held
wait $stream || fail "SIGTERM broke a download"
wait $a_pid || fail "SIGTERM"
kill -TERM $b_pid; wait $b_pid || fail "SIGTERM of an idle mirror"
