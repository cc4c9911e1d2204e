#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs libfrag and libfrag-train with pip, and follows the README and the tutorial of one's own
# model outside the checkout. Needs PyPI and the Hugging Face hub.
#
#   tests/packages/pip_test.sh wheels [RELEASE]
#       from build/packages, as a user of a bare Debian (default: trixie). Needs root, mmdebstrap,
#       and wheels for that release's Python: ./package --wheel python3.13
#   tests/packages/pip_test.sh git
#       from the last commit, compiled on this machine
set -euo pipefail
source=$(realpath "$(dirname "$0")/../..")

# use PIP_ARGUMENTS...: runs in an empty folder; `source` has the documents and this script.
use() {
  python3 -m venv env
  env/bin/pip install -q --no-compile "$@" timm
  env/bin/frag doctor
  FRAG_BIN_DIR=$PWD/env/bin FRAG_SOURCE_DIR=$source XDG_CACHE_HOME=$PWD/cache HF_HUB_OFFLINE=0 \
    env/bin/python "$source/tests/programs/documents_test.py" README.md docs/tutorials/own-model.md
  FRAG_BIN_DIR=$PWD/env/bin env/bin/python "$source/tests/packages/commands_test.py"
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case ${1:-} in
  git)
    cd "$work"
    use "git+file://$source" "git+file://$source#subdirectory=trainer"
    ;;
  wheels)
    mkdir "$work/source"
    tar -C "$source" -c README.md docs tests/{packages,programs} build/packages |
      tar -C "$work/source" -x
    # The root trusts and finds the hosts that this machine does.
    # shellcheck disable=SC2016
    mmdebstrap --quiet --variant=apt --include=ca-certificates,curl,passwd,python3-venv \
      --customize-hook="cp -r '$work/source' \"\$1/opt\"" \
      --customize-hook='cp --parents /etc/hosts /etc/ssl/certs/ca-certificates.crt "$1"' \
      --customize-hook='chroot "$1" useradd --create-home user' \
      --customize-hook='chroot "$1" setpriv --reuid user --regid user --clear-groups --reset-env \
        /opt/source/tests/packages/pip_test.sh user' \
      "${2:-trixie}" /dev/null
    ;;
  user)
    export PIP_CERT=/etc/ssl/certs/ca-certificates.crt
    cd "$work"
    python=$(python3 -c 'import sys; print("cp%d%d" % sys.version_info[:2])')
    use "$source"/build/packages/libfrag{-*-"$python",_train}-*.whl
    ;;
  *) sed -n '4,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
