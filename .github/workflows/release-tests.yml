# The tests before a release, each job on a machine of its own. Start it by hand before you push a tag.
name: Release tests

on: workflow_dispatch

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: echo "jobs=$(node xtask/main.mjs release-job --list)" >> "$GITHUB_OUTPUT"

  test:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
        with:
          cache: dist
      - run: npm run test:release -- "$JOB"
        env:
          JOB: ${{ matrix.job }}
          CONSENSUS_LAB_REQUIRE_GO: '1'
