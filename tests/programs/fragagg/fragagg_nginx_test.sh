# SPDX-License-Identifier: Apache-2.0
#
# fragagg behind server/aggregator/nginx.conf, as docs/operators/grid.md describes: TLS, long
# polls and resumed uploads.
source "$(dirname "$0")/../lib.sh"
PATH=$PATH:/usr/sbin
for program in nginx openssl; do
  command -v $program >/dev/null || { echo "SKIPPED: $program is not installed"; exit 77; }
done

token=$(fragagg token add all --role worker,submit --state state)
serve fragagg fragagg --state state --port 0 --trust-proxy 127.0.0.1
backend=${url##*:} fragagg_pid=$pid
openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost \
  -addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem 2>/dev/null

tls=$(free_port)
sed -e "s/127\.0\.0\.1:8090/127.0.0.1:$backend/" -e "s/listen 443 ssl/listen 127.0.0.1:$tls ssl/" \
  -e '/listen \[::\]/d' -e 's/rounds\.example\.org;/localhost;/' \
  -e "s#/etc/ssl/certs/.*\.pem#$work/cert.pem#" -e "s#/etc/ssl/private/.*\.key#$work/key.pem#" \
  "$FRAG_SOURCE_DIR/server/aggregator/nginx.conf" >site.conf
cat >nginx.conf <<END
pid $work/nginx.pid;
error_log $work/error.log;
$(nginx_user)
events {}
http {
  access_log off;
  client_body_temp_path $work/t1; proxy_temp_path $work/t2; fastcgi_temp_path $work/t3;
  uwsgi_temp_path $work/t4; scgi_temp_path $work/t5;
  include $work/site.conf;
}
END
nginx -t -p "$work" -c "$work/nginx.conf" 2>nginx.out || fail "nginx -t: $(<nginx.out)"
nginx -p "$work" -c "$work/nginx.conf" -g 'daemon off; master_process off;' 2>nginx.err &
nginx_pid=$!
fetch() {
  curl -sS --cacert cert.pem --resolve "localhost:$tls:127.0.0.1" \
    -H "Authorization: Bearer $bearer" "$@"
}
bearer=$token base=https://localhost:$tls
wait_until fetch -s -o /dev/null "$base/healthz"

# a job whose weights are 8 MB of zeros
python3 - <<'END'
import json, struct
tensor = {"dtype": "F32", "shape": [2000000], "data_offsets": [0, 8000000]}
header = json.dumps({"w": tensor}).encode()
header += b" " * (-len(header) % 8)
open("weights", "wb").write(struct.pack("<Q", len(header)) + header + bytes(8000000))
END
cat >request <<END
{"name": "tls", "model": "none", "dataset": "$(printf '0%.0s' {1..64})",
 "nodes": 1, "rounds": 1, "quorum": 1.0}
END
fetch -f --json @request "$base/v1/jobs" >job
bearer=$(fetch -f --json '{"name": "w"}' "$base/v1/workers" | jq -r .token)

# a long poll waits until there is a task
fetch -f --json '{"wait_s": 20}' "$base/v1/tasks" >task & poll=$!
bearer=$token fetch -f -T weights "$base/v1/jobs/$(jq .job job)/weights" >/dev/null
wait $poll || fail "a long poll through nginx"
result=$base/v1/tasks/$(jq -r .lease.task task)/result

# an interrupted upload is resumed
size=$(stat -c %s weights)
mkfifo pipe
curl -s --cacert cert.pem --resolve "localhost:$tls:127.0.0.1" -H "Authorization: Bearer $bearer" \
  -T - -H "Content-Length: $size" -H Transfer-Encoding: "$result" <pipe >/dev/null & sending=$!
exec 8>pipe; head -c 3000000 weights >&8
has_arrived() { [[ -n $(find state/incoming -type f -size +1000k) ]]; }
wait_until has_arrived; kill $sending; wait $sending 2>/dev/null || true
exec 8>&-
offset() { fetch -I "$result" | tr -d '\r' | sed -n 's/^upload-offset: //Ip'; }
kept() { [[ $(offset) -gt 0 ]]; }
wait_until kept
from=$(offset)
tail -c +$((from + 1)) weights >rest
fetch -H "Content-Range: bytes $from-$((size - 1))/$size" -T rest -o resumed "$result"
equal "$(jq -r .state resumed)" accepted "a resumed upload"
[[ ! -d t1 || -z $(find t1 -type f) ]] || fail "nginx buffered an upload on disk"

# an interrupted download is resumed
head -c 1000000 weights >part
fetch -f -C - -o part "$base/v1/weights/0"
cmp part weights || fail "a resumed download differs"
code=$(bearer=wrong; fetch -o answer -w '%{http_code}' "$base/v1/status")
equal "$code" 401 "a wrong token through nginx"

# clients need the authority's certificate
expect 7 fragtrain status --aggregator "$base" --token "$token"; says --ca-file
expect 0 fragtrain status --aggregator "$base" --token "$token" --ca-file cert.pem

kill -TERM $nginx_pid; wait $nginx_pid || fail "nginx: $(<nginx.err)"
kill -TERM $fragagg_pid; wait $fragagg_pid || fail "SIGTERM"

# the systemd unit
if command -v systemd-analyze >/dev/null; then
  unit=$FRAG_BIN_DIR/../server/aggregator/fragagg.service
  sed "s#^ExecStart=[^ ]*#ExecStart=$FRAG_BIN_DIR/fragagg#" "$unit" >fragagg.service
  systemd-analyze verify --man=no ./fragagg.service >verify.out 2>&1 ||
    fail "fragagg.service: $(<verify.out)"
  ! grep -q fragagg.service verify.out || fail "fragagg.service: $(<verify.out)"
  for unit in "$FRAG_BIN_DIR"/../trainer/{system,user}/fragtrain-worker.service; do
    sed "s#^ExecStart=[^ ]*#ExecStart=$FRAG_BIN_DIR/fragtrain#" "$unit" >worker.service
    systemd-analyze verify --man=no ./worker.service >verify.out 2>&1 || fail "$(<verify.out)"
    ! grep -q worker.service verify.out || fail "$unit: $(<verify.out)"
  done
else
  echo "SKIPPED: systemd-analyze is not installed"
fi
