# The tests on Linux, and a short check of the packed tarball on macOS and Windows. See docs/publishing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    # This image has rustup, Chrome, Firefox, and conda, which installs actionlint.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          # The oldest version that the package supports.
          node-version: 20
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: rustup update --no-self-update stable
      - run: .ci/run

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: rustup update --no-self-update stable
      - run: npm pack ./pkg
      - uses: actions/upload-artifact@v6
        with:
          name: tarball
          path: consensus-lab-*.tgz
          if-no-files-found: error
      # The site is written here, so that it has the same files as the tarball.
      - if: github.ref_type == 'tag'
        run: npm run site -- target/site
      - if: github.ref_type == 'tag'
        uses: actions/upload-pages-artifact@v4
        with:
          path: target/site

  smoke:
    needs: pack
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: lts/*
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: actions/download-artifact@v7
        with:
          name: tarball
      - run: node tests/package/smoke.mjs consensus-lab-*.tgz
        shell: bash
        env:
          CONSENSUS_LAB_REQUIRE_GO: '1'
