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

files >/tmp/before
say "install"
apt-get install -qq --no-install-recommends \
  /packages/{libfrag-tools,python3-libfrag,frag*}_*.deb >/tmp/apt.log 2>&1 ||
  { tail -n 20 /tmp/apt.log; fail "apt cannot install them"; }
! command -v gcc cc c++ >/dev/null || fail "they need a compiler"
apt-get install --simulate --no-install-recommends /packages/libfrag-dev_*.deb >/dev/null
for page in frag frag-cut fragd fragagg fragtrain-fit; do man -w $page >/dev/null; done

run_test() { # INTERPRETER SCRIPT [ARGUMENT...]
  as-user FRAG_BIN_DIR=/usr/bin FRAG_SOURCE_DIR=/opt/source HF_HUB_OFFLINE=0 \
    PYTHONPATH=/home/user/timm "$1" "/opt/source/tests/packages/$2" "${@:3}"
}
say "the README and the walk-through"
run_test bash readme_test.sh python3
say "Python"
as-user frag synth images --size 568x426 --per-class 6
as-user frag cut images gels.frag --tile 64 --angles 0:330:30
as-user python3 -c 'import libfrag; print(libfrag.Dataset("gels.frag")[0][0].shape)'

# Only now, because the references bring libraries that our packages might have forgotten.
say "networks"
references=(python3-torchvision python3-pip)
apt-get install -qq --no-install-recommends "${references[@]}" >/dev/null
as-user pip install -q --no-compile --no-deps --target timm timm==1.1.0 safetensors==0.8.0
run_test python3 networks_test.py

say "upgrade during a job of 4 workers"
mkdir /tmp/newer
for package in /packages/frag*_*.deb; do
  dpkg-deb -R "$package" /tmp/unpacked
  sed -i 's/^Version: .*/&+newer/' /tmp/unpacked/DEBIAN/control
  dpkg-deb -Znone -b /tmp/unpacked "/tmp/newer/$(basename "$package")" >/dev/null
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
  "${references[@]}" -oAPT::AutoRemove::{Suggests,Recommends}Important=false >/dev/null 2>&1
files >/tmp/after
diff /tmp/before /tmp/after || fail "these files are left"
say "done"
