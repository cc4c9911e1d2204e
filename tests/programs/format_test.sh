# SPDX-License-Identifier: Apache-2.0
#
# Every C++ file has the layout of .clang-format.
source "$(dirname "$0")/lib.sh"
cd "$FRAG_SOURCE_DIR"
# Other versions break some lines in other places, so no layout satisfies them all.
command -v clang-format-14 >/dev/null ||
  { echo "SKIPPED: the layout is that of clang-format-14, which Debian 12 has" >&2; exit 77; }
find libfrag tools server trainer tests -name '*.cc' -o -name '*.h' |
  xargs clang-format-14 --dry-run -Werror || fail "run clang-format-14 -i on the files above"
