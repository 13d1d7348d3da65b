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
    timeout-minutes: 150
    # Debian 12 has Redis 7.0.15. The Docker engine of the tests and nftables need the privileges.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: make conformance
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: recordings
          path: tests/recordings
