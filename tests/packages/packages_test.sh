#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs the packages in a bare Debian of this machine's release, uses them there and removes
# them.
#
#   tests/packages/packages_test.sh [FOLDER]
#
# FOLDER has the packages (default: build/packages, which ./package fills). Needs root, mmdebstrap,
# a Debian mirror, PyPI and the Hugging Face hub.
set -euo pipefail
folder=$(realpath "${1:-"$(dirname "$0")/../../build/packages"}")
here=$(realpath "$(dirname "$0")")
compgen -G "$folder/*.deb" >/dev/null || {
  echo "packages_test.sh: $folder has no packages; run ./package" >&2; exit 4; }
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

# libfrag-dev needs hundreds of packages that this machine has, so it is unpacked and used here.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
for package in "$folder"/libfrag-{dev,tools}_*.deb; do dpkg-deb --extract "$package" .; done
page=usr/share/doc/libfrag/docs/reference/cpp.md
block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`/!p}" $page; }
block cpp >main.cc
block cmake >CMakeLists.txt
cmake -S . -B build -DCMAKE_PREFIX_PATH="$work/usr"
cmake --build build
usr/bin/frag synth images --size 320x240 --per-class 4
build/example images gels.frag
block c++ >main.cc
sed -i s/frag::frag/frag::model/ CMakeLists.txt
cmake --build build
build/example images model images

# Once a dependency has brought the last three, apt never removes them.
"$here/bare_root.sh" "$release" man-db,adduser,mount,tzdata \
  "bash /opt/source/tests/packages/in_bare_root.sh" "$folder"/*.deb
