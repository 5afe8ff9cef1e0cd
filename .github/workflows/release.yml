# On a tag such as v1.2.0: CI and the release jobs, then their tarball as a release file and the site on GitHub Pages.
name: Release

on:
  push:
    tags: ['v*']

permissions: {}

jobs:
  tests:
    uses: ./.github/workflows/release-tests.yml
    permissions:
      contents: read

  release:
    needs: tests
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: tarball
      # If the tag is not the package's version, there is no such file, and nothing is published.
      - run: gh release create "$TAG" "consensus-lab-${TAG#v}.tgz" --verify-tag --notes "See CHANGELOG.md."
        env:
          TAG: ${{ github.ref_name }}
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  pages:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
