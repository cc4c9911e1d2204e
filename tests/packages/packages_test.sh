#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs the packages in a bare Debian of this machine's release, uses them there and removes
# them.
#
#   tests/packages/packages_test.sh [FOLDER]
#
# FOLDER has the packages (default: build/packages, which ./package fills). Needs root, mmdebstrap
# and a Debian mirror.
set -euo pipefail
folder=$(realpath "${1:-"$(dirname "$0")/../../build/packages"}")
here=$(realpath "$(dirname "$0")")
compgen -G "$folder/*.deb" >/dev/null || {
  echo "packages_test.sh: $folder has no packages; run ./package" >&2; exit 4; }
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

mmdebstrap --quiet --variant=apt --include=curl \
  --customize-hook="mkdir \"\$1/packages\" && cp \"$folder\"/*.deb \"\$1/packages\"" \
  --customize-hook="cp \"$here/in_bare_root.sh\" \"\$1/packages\"" \
  --customize-hook='chroot "$1" bash /packages/in_bare_root.sh' \
  "$release" /dev/null
