# Runs `make conformance` every night, and keeps the renewed recordings.
name: conformance
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  conformance:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    # The same container as in ci.yml.
    container:
      image: rust:1.100-bookworm
      options: --privileged --cgroupns host --init --shm-size 2g
    steps:
      # `cargo install --git` clones this checkout, so it must not be shallow.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # .ci/servers installs Redis 8.8 with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-version: 2.3.2-0
          init-shell: none
      - uses: Swatinem/rust-cache@v2
      - run: make conformance
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: recordings
          path: tests/data/recordings
