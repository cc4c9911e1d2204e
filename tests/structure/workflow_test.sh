# SPDX-License-Identifier: Apache-2.0
#
# GitHub's workflow names only stages that ./release has, and passes actionlint.
set -euo pipefail
cd "$FRAG_SOURCE_DIR"
stages=$(grep -o '\["ci", [^]]*' .github/workflows/ci.yml | grep -oP '(?<= ")[a-z-]+')
for stage in $stages; do grep -q "^stage_$stage()" scripts/release/stage; done
actionlint=${FRAG_OTHERS:-}/actionlint/bin/actionlint
if [[ ! -x $actionlint ]]; then
  echo "SKIPPED: FRAG_OTHERS names no folder with actionlint; see tests/install-others"
  exit 77
fi
"$actionlint" .github/workflows/*.yml
