# SPDX-License-Identifier: Apache-2.0
#
# Runs in a bare Debian with our packages in /packages: see packages_test.sh.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
say() { echo "$(date +%T) $*"; }
fail() { echo "packages: $*" >&2; exit 1; }
# Files of the system, without those that belong to apt and dpkg, and those that systemd leaves.
files() { find / -xdev \( -path /proc -o -path /sys -o -path /dev -o -path /packages -o -path /tmp \
  -o -path /home -o -path /run -o -path '/var/*/apt' -o -path /var/lib/dpkg -o -path /var/log \
  -o -path /var/cache \) -prune -o ! -type d -print | sort |
  grep -vxE '/etc/(default/locale|hosts|machine-id|mtab|vconsole.conf)'; }

# Once a dependency has brought the last three, apt never removes them.
apt-get install -qq --no-install-recommends man-db passwd adduser mount tzdata >/dev/null
useradd --create-home user
files >/tmp/before
say "install"
apt-get install -qq --no-install-recommends \
  /packages/{libfrag-tools,python3-libfrag,frag*}_*.deb >/tmp/apt.log 2>&1 ||
  { tail -n 20 /tmp/apt.log; fail "apt cannot install them"; }
! command -v gcc cc c++ >/dev/null || fail "they need a compiler"
for page in frag frag-cut fragd fragagg fragtrain-fit; do man -w $page >/dev/null; done

cat >/home/user/use.sh <<'END'
set -euo pipefail
cd; say() { echo "$(date +%T) $*"; }
say "lab staff: a dataset and its report"
frag synth images --size 568x426 --per-class 6
frag cut images gels.frag --tile 64 --angles 0:330:30
frag check gels.frag
frag report gels.frag -o gels.html
say "mirror operator: a sample from a mirror"
fragd gels.frag --port 8080 >fragd.log & mirror=$!
curl -sf --retry 9 --retry-connrefused http://127.0.0.1:8080/readyz
frag fetch http://127.0.0.1:8080 --count 60 --format png -o sample.tar
say "researcher: a network, alone and in rounds"
fragtrain fit http://127.0.0.1:8080 --input 32 --epochs 2 --count 300 -o run
fragtrain eval run gels.frag --count 150
fragagg --state rounds --port 8090 >fragagg.log 2>&1 & aggregator=$!
fragtrain worker --aggregator http://127.0.0.1:8090 --name one >one.log 2>&1 &
cat >job.toml <<TOML
mirrors = ["http://127.0.0.1:8080"]
input = 32
rounds = 2
[sample]
count = 120
TOML
fragtrain submit job.toml --aggregator http://127.0.0.1:8090 --wait -o weights.safetensors
kill $mirror $aggregator
say "Python"
python3 -c 'import libfrag; print(libfrag.Dataset("gels.frag")[0][0].shape)'
END
su user -c 'bash ~/use.sh'

say "upgrade during a job of 4 workers"
mkdir /tmp/newer
for package in /packages/frag*_*.deb; do
  dpkg-deb -R "$package" /tmp/unpacked
  sed -i 's/^Version: .*/&+newer/' /tmp/unpacked/DEBIAN/control
  dpkg-deb -b /tmp/unpacked "/tmp/newer/$(basename "$package")" >/dev/null
  rm -r /tmp/unpacked
done
cat >/home/user/job.sh <<'END'
set -euo pipefail
cd; url=http://127.0.0.1:8090
serve() { fragagg --state upgraded --port 8090 >>upgraded.log 2>&1 & aggregator=$!; }
status() { fragtrain status --aggregator $url --json 2>status.err; }
closed() { status | grep -o '"state": *"closed"' | wc -l; }
fragd gels.frag --port 8080 >fragd.log & mirror=$!
serve
for name in one two three four; do
  fragtrain worker --aggregator $url --name $name --threads 1 >$name.log 2>&1 &
done
cat >job.toml <<TOML
mirrors = ["http://127.0.0.1:8080"]
input = 32
nodes = 4
rounds = 20
quorum = 1.0
[sample]
count = 300
TOML
fragtrain submit job.toml --aggregator $url --wait -o upgraded.safetensors & submitted=$!
until (($(closed) >= 3)); do sleep 0.2; done
touch ready
until [[ -e upgraded.now ]]; do sleep 0.1; done
(($(closed) < 20)) || { echo "the job ended too early" >&2; exit 1; }
kill $aggregator; wait $aggregator || true
serve
wait $submitted
status >status.json
kill $mirror $aggregator
END
su user -c 'bash ~/job.sh' & job=$!
until [[ -e /home/user/ready ]]; do sleep 0.1; kill -0 $job; done
apt-get install -qq --no-install-recommends /tmp/newer/*.deb >/tmp/apt.log 2>&1 ||
  { tail -n 20 /tmp/apt.log; fail "apt cannot upgrade them"; }
touch /home/user/upgraded.now
wait $job || fail "the job did not survive the upgrade"
python3 - <<'END' || fail "results were lost or counted twice"
import json
status = json.load(open("/home/user/status.json"))
taken = [one["taken"] for one in status["history"]]
print("results per round:", taken)
assert taken == [4] * 20, status
END

say "remove"
# By default, apt keeps those of our dependencies that another package suggests or recommends.
apt-get purge -qq --auto-remove {libfrag-tools,python3-libfrag,fragd,fragagg,fragtrain} \
  -oAPT::AutoRemove::{Suggests,Recommends}Important=false >/dev/null 2>&1
files >/tmp/after
diff /tmp/before /tmp/after || fail "these files are left"
say "done"
