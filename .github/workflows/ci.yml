# Packs once, tests that tarball on Linux, and checks it briefly on macOS and Windows. See xtask/README.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Together, `source`, `pack` and `packed` have the parts of .ci/run, which a unit test checks.
  source:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: lints
            parts: lint clippy rustdoc workflows
          - name: native
            parts: rust swarm wasmtime wasm
    # This image has rustup, Chrome, Firefox, and conda, which installs actionlint, wasm-pack and geckodriver.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: ${{ matrix.name }}
      - run: npm test -- ${{ matrix.parts }}

  # What a contributor types, with nothing built. It builds less than the jobs above and below.
  fresh:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: fresh
      - run: npm test

  # What a Rust developer types, with nothing built or installed by npm.
  cargo:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: cargo
      - run: cargo test --locked
      - run: cargo clippy --locked --all-targets -- -Dwarnings

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: dist
      - run: npm run build
      - run: npm pack ./pkg
      # This part needs the compiler's files too.
      - run: npm test -- checkout
      - uses: actions/upload-artifact@v7
        with:
          name: tarball
          path: consensus-lab-*.tgz
          if-no-files-found: error
      # Some tests load www/ unbundled, and so need the glue and the types that are not packed.
      - uses: actions/upload-artifact@v7
        with:
          name: pkg
          path: pkg
      # The site is written here, so that it has the same files as the tarball.
      - if: github.ref_type == 'tag'
        run: npm run site -- target/site
      - if: github.ref_type == 'tag'
        uses: actions/upload-pages-artifact@v5
        with:
          path: target/site

  packed:
    name: ${{ matrix.name }}
    needs: pack
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: browsers
            parts: e2e webkit
          - name: package
            parts: types node upgrades go package
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: ${{ matrix.name }}
      - uses: ./.github/actions/package
      - run: npm test -- ${{ matrix.parts }} --tarball ./consensus-lab-*.tgz
        env:
          CONSENSUS_LAB_REQUIRE_GO: '1'

  smoke:
    needs: pack
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: '1.26'
          cache: false
      - uses: actions/download-artifact@v8
        with:
          name: tarball
      - run: node tests/package/tarball/smoke.mjs consensus-lab-*.tgz
        shell: bash
        env:
          CONSENSUS_LAB_REQUIRE_GO: '1'
