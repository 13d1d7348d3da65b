# Runs the four parts of .ci/run in parallel, for every pull request and every change of main. Two
# further jobs try what only a hosted runner has.
name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: test, command: make test && make test PARTS=long, minutes: 35 }
          - { name: e2e, command: make test PARTS=e2e, minutes: 45 }
          - { name: lint, command: make lint, minutes: 25 }
          - { name: real-nodes, command: .ci/real-nodes, minutes: 35 }
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.minutes }}
    # Debian 12 has Redis 7.0.15. nftables needs the privileges; the Docker engine of .ci/docker
    # needs them and the host's cgroup namespace.
    container:
      image: rust:1.100-bookworm
      options: --privileged --cgroupns host --init --shm-size 2g
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - if: matrix.name == 'lint'
        run: rustup component add clippy rustfmt
      # .ci/setup installs actionlint and cargo-deny with it.
      - if: matrix.name == 'lint'
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-version: 2.3.2-0
          init-shell: none
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.name }}-${{ hashFiles('.ci/setup') }}
          cache-directories: .tools
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: ${{ matrix.command }}
      - if: failure() && matrix.name == 'e2e'
        uses: actions/upload-artifact@v7
        with:
          name: screenshots
          path: target/screenshots
  # The README's commands, without root, on another system and on the `rust-version` of Cargo.toml.
  portable:
    name: ${{ matrix.os }}, Rust ${{ matrix.rust }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-latest, rust: stable }
          - { os: ubuntu-latest, rust: "1.100" }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    env:
      RUSTUP_TOOLCHAIN: ${{ matrix.rust }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: Swatinem/rust-cache@v2
        with:
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: make test
      - run: make site
  # A user's first replay: the official images, pulled from their registry, on the runner's own
  # Docker engine. This job has not run yet, because the project's other tests have no registry.
  official-image:
    name: level 8 on the official image
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: Swatinem/rust-cache@v2
        with:
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: make quick-install
      - run: hashslot replay level-8 --on docker --details
