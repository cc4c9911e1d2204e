# SPDX-License-Identifier: Apache-2.0
#
# Runs .ci/run. For a tag, or on demand, the stages of ./release that test run beside it.
name: CI
on:
  push:
    branches: [main]
    tags: ['**']
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: >-
          ${{ fromJSON((github.event_name == 'workflow_dispatch' || github.ref_type == 'tag')
          && '["ci", "torch", "outside", "windows", "tsan", "analyze", "asan"]' || '["ci"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:12
      # Tests make network namespaces, and wait for killed processes to disappear.
      options: --privileged --init --shm-size=1g
    env:
      XDG_CACHE_HOME: /var/cache/ci
      CCACHE_MAXSIZE: 1G
    steps:
      - name: Install what the checkout needs
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates git procps zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git config --global --add safe.directory "$GITHUB_WORKSPACE/.git" # ./release clones it
      - name: Randomise addresses no more than Debian 12's sanitizers allow
        if: endsWith(matrix.stage, 'san')
        run: sysctl vm.mmap_rnd_bits=28
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # ./lint needs the history
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .github/install-toolchain
      - uses: actions/cache@v6
        with:
          # The torch of the wheels would fill the repository's cache.
          path: |
            /var/cache/ci/ccache
            /var/cache/ci/libfrag/lint-*
            /var/cache/ci/libfrag/others
          key: ${{ matrix.stage }}-${{ github.sha }}
          restore-keys: |
            ${{ matrix.stage }}-
            ci-
      - run: .ci/run
        if: matrix.stage == 'ci'
      - run: ./release --only ${{ matrix.stage }}
        if: matrix.stage != 'ci'
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ matrix.stage }}
          path: |
            build/*.log
            /var/cache/ci/libfrag/release/logs/
            /var/cache/ci/libfrag/release/source/build/*.log
            /var/cache/ci/libfrag/release/source/build/fuzz/
