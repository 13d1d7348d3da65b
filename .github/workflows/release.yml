# Publishes the version that a tag such as v0.2.0 names: as a GitHub release, and on crates.io and
# PyPI if the repository variables PUBLISH_CRATES and PUBLISH_PYPI are `true`. docs/publish.md has
# the owner's steps. No job uses a cache: a release is built from its sources alone.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  notes:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - run: .ci/release notes "$GITHUB_REF_NAME" >"$RUNNER_TEMP/notes.md"
      - uses: actions/upload-artifact@v7
        with:
          name: notes
          path: ${{ runner.temp }}/notes.md

  # Builds and tries every package. The later jobs embed the page that was tried here.
  package:
    needs: notes
    runs-on: ubuntu-latest
    timeout-minutes: 90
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
      - run: .ci/setup containers
      - run: make package
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: target/site
          include-hidden-files: true
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          # This wheel needs a recent glibc; those of the next job do not.
          path: |
            target/packages/*
            !target/packages/*.whl

  wheels:
    needs: package
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, target: x86_64, manylinux: auto }
          - { os: ubuntu-latest, target: aarch64, manylinux: "2_28" }
          - { os: macos-latest, target: x86_64 }
          - { os: macos-latest, target: aarch64 }
          - { os: windows-latest, target: x64 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: site
          path: target/site
      - uses: PyO3/maturin-action@v1
        with:
          target: ${{ matrix.target }}
          manylinux: ${{ matrix.manylinux || 'auto' }}
          args: --profile dist --locked --manifest-path cli/Cargo.toml --out dist
      - uses: actions/upload-artifact@v7
        with:
          name: wheel-${{ matrix.os }}-${{ matrix.target }}
          path: dist

  github:
    needs: wheels
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: notes
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: packages
      - uses: actions/download-artifact@v8
        with:
          pattern: wheel-*
          path: packages
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md packages/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

  crates:
    if: vars.PUBLISH_CRATES == 'true'
    needs: wheels
    runs-on: ubuntu-latest
    # The first release waits ten minutes for each new crate after the fifth.
    timeout-minutes: 240
    environment: release
    permissions:
      contents: read
      id-token: write
    env:
      HAS_TOKEN: ${{ secrets.CARGO_REGISTRY_TOKEN != '' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: site
          path: target/site
      # Trusted publishing cannot create a crate, so the first release uses the secret.
      - if: env.HAS_TOKEN != 'true'
        id: trusted
        uses: rust-lang/crates-io-auth-action@v1
      - run: .ci/release crates
        env:
          CARGO_REGISTRY_TOKEN: ${{ secrets.CARGO_REGISTRY_TOKEN || steps.trusted.outputs.token }}

  pypi:
    if: vars.PUBLISH_PYPI == 'true'
    needs: wheels
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: wheel-*
          path: dist
          merge-multiple: true
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          skip-existing: true
