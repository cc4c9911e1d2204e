# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# How ./quickstart and ./check get their packages and build.
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")

# choose_packages PART...: prints "debian" if ./install-packages can provide these parts, otherwise
# "conda". FRAG_PACKAGES overrides that.
choose_packages() {
  case ${FRAG_PACKAGES:-} in
    debian | conda) echo "$FRAG_PACKAGES" ;;
    "") if [[ -z ${FRAG_CONDA:-} ]] && "$root/install-packages" --dry-run "$@" 2>/dev/null; then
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
  if [[ $packages == debian ]]; then
    builds=$root/build
    "$root/install-packages" "$@"
  else
    builds=$root/build/conda
    echo "Using the packages of conda-forge; those of Debian need root on Debian 12 or 13."
    with_packages true
  fi
  mkdir -p "$builds"
}

# with_packages COMMAND...: runs a program of those packages in the checkout.
with_packages() {
  if [[ $packages == conda ]]; then
    "$root/conda/run" env -C "$root" "$@"
  else
    env -C "$root" "$@"
  fi
}

# logged FILE: writes the input to a file, and shows the steps of ninja and ctest on a terminal.
logged() {
  local line
  [[ -t 1 ]] || { cat >"$1"; return; }
  tee "$1" | while IFS= read -r line; do
    [[ ! $line =~ ^[\ []*([0-9]+)/([0-9]+) ]] || printf '\r\033[K%s of %s' "${BASH_REMATCH[@]:1}"
  done
  printf '\r\033[K'
}

# Prints how many compilers or tests may run at once: one per processor, if each gets 2 GiB.
job_count() {
  local kib processors fitting
  read -r _ kib _ </proc/meminfo
  processors=$(nproc) fitting=$((kib / 1900000 > 0 ? kib / 1900000 : 1))
  echo "${CMAKE_BUILD_PARALLEL_LEVEL:-$((fitting < processors ? fitting : processors))}"
}

# build PRESET [TARGET...]
build() {
  local log=$builds/$1
  with_packages cmake --preset "$1" >"$log.configure.log" 2>&1 ||
    { cat "$log.configure.log"; exit 1; }
  with_packages cmake --build --preset "$1" -j "$(job_count)" ${2:+--target "${@:2}"} 2>&1 |
    logged "$log.build.log" || { tail -n 60 "$log.build.log"; exit 1; }
}
