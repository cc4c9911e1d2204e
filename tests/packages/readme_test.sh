# SPDX-License-Identifier: Apache-2.0
#
# readme_test.sh PYTHON
#
# The README and the walk-through work, with the encoder from the hub. If the download fails, `auto`
# trains from scratch and succeeds too, but warns.
set -euo pipefail
HF_HOME=$(mktemp -d)
export HF_HOME
log=$HF_HOME/log
trap 'rm -rf "$HF_HOME"' EXIT
"$1" -B "$FRAG_SOURCE_DIR/tests/programs/documents_test.py" \
  README.md docs/operators/walk-through.md | tee "$log"
if grep 'without an encoder' "$log" || ! ls "$HF_HOME"/hub/*dinov2*/snapshots/*/*.safetensors; then
  echo "readme_test.sh: fragtrain auto did not get its encoder; the cause is above" >&2
  exit 1
fi
