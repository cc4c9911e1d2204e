#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Installs libfrag and libfrag-train with pip outside the checkout. There it compares networks, and
# follows the README, the walk-through, and the pages on jobs and Python. Needs PyPI and the
# Hugging Face hub.
#
#   tests/packages/pip_test.sh wheels [RELEASE]
#       from build/packages, as a user of a bare Debian (default: trixie). Needs root, mmdebstrap,
#       a python3.15 that can be copied there, such as conda-forge's, and its wheels:
#       ./package --wheel python3.15
#   tests/packages/pip_test.sh git
#       from the last commit, compiled on this machine, which needs curl, jq and nginx
set -euo pipefail
source=$(realpath "$(dirname "$0")/../..")

# use PIP_ARGUMENTS...: runs in an empty folder; `source` has the documents and this script.
use() {
  python3.15 -m venv env
  env/bin/pip install --progress-bar off --no-compile "$@" tifffile timm
  env/bin/frag doctor
  export FRAG_BIN_DIR=$PWD/env/bin FRAG_SOURCE_DIR=$source
  export XDG_CACHE_HOME=$PWD/cache HF_HUB_OFFLINE=0
  local failed=() page # installing takes long, so all tests run
  env/bin/python "$source/tests/packages/networks_test.py" || failed+=(networks)
  bash "$source/tests/packages/readme_test.sh" "$PWD/env/bin/python" || failed+=(readme)
  for page in docs/operators/jobs.md docs/scientists/python.md; do
    env/bin/python "$source/tests/programs/documents_test.py" "$page" || failed+=("$page")
  done
  env/bin/python "$source/tests/packages/commands_test.py" || failed+=(commands)
  ((${#failed[@]} == 0)) || { echo "pip_test.sh: these failed: ${failed[*]}" >&2; exit 1; }
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case ${1:-} in
  git)
    cd "$work"
    use "git+file://$source" "git+file://$source#subdirectory=trainer"
    ;;
  wheels)
    tar -C "$(python3.15 -c 'import sys; print(sys.base_prefix)')" -cf "$work/python.tar" .
    "$source/tests/packages/bare_root.sh" "${2:-trixie}" jq,nginx \
      "as-user /opt/source/tests/packages/pip_test.sh user" "$source"/build/packages/*.whl \
      "$work/python.tar"
    ;;
  user)
    export PIP_NO_CACHE_DIR=1
    cd "$work"
    mkdir python && tar -C python -xf /packages/python.tar
    PATH=$PATH:$work/python/bin # last, so that its other programs replace none of Debian's
    use /packages/libfrag{-*-cp315,_train,_worker}-*.whl
    env/bin/fragworker --help
    ;;
  *) sed -n '4,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
