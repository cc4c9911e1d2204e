# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# How ./install, ./quickstart and the three tiers of tests get their packages, build and test.
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
source "$root/scripts/check/steps.sh"
export FRAG_OTHERS=${FRAG_OTHERS:-${XDG_CACHE_HOME:-$HOME/.cache}/libfrag/others}

# Whether the machine has the compiler and the CMake that CMakeLists.txt requires.
has_toolchain() {
  local compiler cmake
  compiler=$(${CXX:-c++} -dumpversion) && read -r _ _ cmake < <(cmake --version) &&
    sort -CV <<<$'16\n'"$compiler" && sort -CV <<<$'4.4\n'"$cmake"
} 2>/dev/null

# choose_packages PART...: prints "debian" if the machine has that toolchain and ./install-packages
# can provide these parts, otherwise "conda". FRAG_PACKAGES overrides that.
choose_packages() {
  case ${FRAG_PACKAGES:-} in
    debian | conda) echo "$FRAG_PACKAGES" ;;
    "") if [[ -z ${FRAG_CONDA:-} ]] && has_toolchain &&
          "$root/install-packages" --dry-run "$@" 2>/dev/null; then
          echo debian
        else
          echo conda
        fi ;;
    *) echo "FRAG_PACKAGES is $FRAG_PACKAGES; set it to debian or conda" >&2; return 2 ;;
  esac
}

# install_packages PART...: installs what is missing. Sets $builds, the folder of the presets.
install_packages() {
  packages=$(choose_packages "$@")
  builds=$root/build
  [[ $packages == debian ]] || builds+=/conda
  mkdir -p "$builds"
  if [[ $packages == debian ]]; then
    step "Installing Debian's packages" "$builds/packages.log" "$root/install-packages" "$@"
  else
    echo "This build uses conda-forge's packages."
    echo "To use Debian's, be root on Debian 12 or 13, with GCC 16 and CMake 4.4 on the PATH."
    echo "The first run downloads 0.9 GB, and fills 5 GB in ${XDG_CACHE_HOME:-~/.cache}/libfrag."
    step "Installing conda-forge's packages" "$builds/packages.log" with_packages true
  fi
}

# with_packages COMMAND...: runs a program of those packages in the checkout.
with_packages() {
  if [[ $packages == conda ]]; then
    "$root/conda/run" env -C "$root" "$@"
  else
    env -C "$root" "$@"
  fi
}

# Names what the workbench and the servers will lack although the packages are installed. It asks
# what `frag doctor` asks, which is not built yet. Both kinds of packages have the viewer.
name_what_is_missing() {
  local landlock='import ctypes; exit(ctypes.CDLL(None).syscall(444, None, 0, 1) < 2)'
  with_packages python3 -c "$landlock" 2>/dev/null ||
    echo "Landlock is missing: frag laboratory needs Linux 5.19 or later, with Landlock enabled."
  setpriv --pdeathsig TERM -- setpriv --version &>/dev/null ||
    echo "setpriv is missing or too old: the workbench and TLS need util-linux 2.33 or later."
  if PATH=$PATH:/usr/sbin command -v nginx >/dev/null; then return; fi
  if [[ $packages == conda ]]; then
    echo "nginx is only in conda's environment: start a laboratory or a grid through conda/run."
  else
    echo "nginx is missing: for the TLS of a laboratory or a grid, apt install nginx-light."
  fi
}

# Prints how many compilers or tests may run at once: one per processor, if each gets 2 GiB.
job_count() {
  local kib processors fitting
  read -r _ kib _ </proc/meminfo
  processors=$(nproc) fitting=$((kib / 1900000 > 0 ? kib / 1900000 : 1))
  echo "${CMAKE_BUILD_PARALLEL_LEVEL:-$((fitting < processors ? fitting : processors))}"
}

configure_and_build() {
  with_packages cmake --preset "$1" &&
    with_packages cmake --build --preset "$1" -j "$(job_count)" ${2:+--target "${@:2}"}
}

# build PRESET [TARGET...]
build() { step "Building the preset $1" "$builds/$1.build.log" configure_and_build "$@"; }

# run_tests TITLE NAME PRESET [CTEST ARGUMENTS...]: prints the output of failed tests, and what was
# skipped. Fails also on a skip that CI does not allow, unless $strict is empty.
run_tests() {
  local log=$builds/$2.tests.log result=$builds/$2.tests.xml allowed=() status=0
  if [[ ${strict-yes} ]]; then
    allowed=(--allowed .ci/skips.txt)
    [[ -d ${FRAG_TEST_DATA:-$root/../shared/data} ]] ||
      allowed+=(--allowed .ci/skips-without-data.txt)
  fi
  rm -f "$result"
  # One job more than processors, because many tests wait for servers or timers. The output is kept
  # whole, because any of its lines may report a skip.
  try_step "$1" "$log" with_packages ctest --preset "$3" -j $(($(job_count) + 1)) \
    --no-tests=error --no-label-summary --output-junit "$result" \
    --test-output-size-passed 100000000 "${@:4}" || status=1
  sed -n '/tests passed\|No tests were found/p' "$log"
  with_packages python3 scripts/check/summary.py "${allowed[@]}" "$result" || status=1
  ((status == 0)) || echo "FAILED: $1; see $log"
  return $status
}
