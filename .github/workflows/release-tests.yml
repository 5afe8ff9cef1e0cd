# All of CI, and then the release jobs on its tarball, with fresh seeds. A tag requires this workflow.
name: Release tests

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  test:
    needs: ci
    strategy:
      fail-fast: false
      matrix:
        # A unit test checks this list against xtask/test/release-jobs.mjs.
        job: [browsers, runs, integrations, source]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: release-${{ matrix.job }}
      - uses: ./.github/actions/package
      - run: npm run test:release -- ${{ matrix.job }} --tarball ./consensus-lab-*.tgz
        env:
          CONSENSUS_LAB_REQUIRE_GO: '1'
