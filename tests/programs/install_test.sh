# SPDX-License-Identifier: Apache-2.0
#
# After cmake --install, the programs run and all other files are in place.
source "$(dirname "$0")/lib.sh"
cmake --install "$(dirname "$FRAG_BIN_DIR")" --prefix "$work/usr" >install.out
for program in frag fragd fragagg fragboinc; do
  "usr/bin/$program" --version >/dev/null || fail "$program does not run"
done
for file in libexec/libfrag/frag-workbench \
  share/libfrag/manifests/{pva-cryogel.toml,slurm/worker.sbatch} \
  share/libfrag/{server/nginx.conf,aggregator/nginx.conf,aggregator/fragagg.toml} \
  share/libfrag/laboratory/laboratory.toml lib/systemd/system/frag-laboratory.service \
  share/doc/libfrag/docs/reference/sampling.md \
  lib/systemd/system/{frag-mirror@.service,frag-mirror@.timer,fragd.service,fragagg.service}; do
  [[ -s usr/$file ]] || fail "$file is not installed"
done

# The aggregator runs on machines without image libraries.
libraries=$(ldd usr/bin/fragagg)
(($(wc -l <<<"$libraries") <= 30)) || fail "fragagg loads more than 30 libraries: $libraries"
! grep -E 'vips|opencv|turbojpeg|openslide|torch|curl' <<<"$libraries" ||
  fail "fragagg loads libraries that it does not use"
# A program links whole units of a library, and loads all that they call: see UNITS in CMake.
for program in usr/bin/{fragboinc,fragtrain}; do
  [[ ! -x $program ]] || ! ldd "$program" | grep -E 'vips|opencv|torch|civetweb' ||
    fail "$program loads libraries that it does not use"
done
! nm -C "$(find usr -name libfrag.a)" | grep -E ' U (mg_|frag::cli::|sodium_)' ||
  fail "libfrag.a calls libraries that its package files do not name"

recipe=usr/share/libfrag/manifests/pva-cryogel.toml
equal "$(frag plan "$recipe" --size 2272x1704 --json | jq .fragments)" 6972 "an installed recipe"

rm usr/libexec/libfrag/frag-workbench
expect 5 usr/bin/frag workbench; says "frag-workbench is missing; install frag again"

if [[ -x usr/bin/fragtrain ]]; then
  usr/bin/fragtrain models --json | jq -e 'length > 5' >/dev/null ||
    fail "fragtrain does not start fragtrain-learn"
  if [[ -e usr/libexec/libfrag/unused/libfrag_empty.so ]]; then
    for prefix in "$work/usr" "$FRAG_BIN_DIR/.."; do
      found=$(LD_DEBUG=libs ldd "$prefix/libexec/libfrag/fragtrain-learn" 2>&1)
      [[ $found != *libgdal* ]] || fail "$prefix: libraries that LibTorch only names are loaded"
      [[ $found != *"trying file=lib"* ]] || fail "$prefix: libraries come from the user's folder"
    done
  fi
  rm usr/libexec/libfrag/fragtrain-learn
  usr/bin/fragtrain --help >/dev/null || fail "fragtrain --help needs fragtrain-learn"
  expect 5 usr/bin/fragtrain models; says "usr/libexec/libfrag/fragtrain-learn"
fi
