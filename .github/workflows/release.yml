# Builds what people install for a tag such as v0.2.0, and attaches it to the release of that tag.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  # The page is the same everywhere. Here every package is made and tried, as by `make package`.
  linux:
    runs-on: ubuntu-latest
    # `make package` installs Debian packages and starts a Docker engine, so it needs Debian and root.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/setup containers
      - run: make package
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: target/site
      - uses: actions/upload-artifact@v4
        with:
          name: packages-linux
          # The wheel of this machine runs on new systems only; the one below on older ones, too.
          path: |
            target/packages/*
            !target/packages/*.whl
  wheels:
    needs: linux
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, target: x86_64, manylinux: auto }
          - { os: ubuntu-latest, target: aarch64, manylinux: "2_28" }
          - { os: macos-latest, target: x86_64 }
          - { os: macos-latest, target: aarch64 }
          - { os: windows-latest, target: x64 }
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: site
          path: target/site
      - uses: PyO3/maturin-action@v1
        with:
          target: ${{ matrix.target }}
          manylinux: ${{ matrix.manylinux || 'auto' }}
          args: --release --locked --manifest-path cli/Cargo.toml --out dist
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.os }}-${{ matrix.target }}
          path: dist
  publish:
    needs: [linux, wheels]
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          path: packages
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --generate-notes packages/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
