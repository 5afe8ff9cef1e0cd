name: Tools
description: Installs the pinned Rust, Node.js and Go, and restores the job's caches.

inputs:
  cache:
    description: Jobs with the same name here share their compiled dependencies.
    required: true

runs:
  using: composite
  steps:
    # Warnings are errors, and each release of Clippy has new ones. So Rust is updated in a commit of its own.
    - run: |
        rustup toolchain install "$VERSION" --profile minimal --component clippy,rustfmt --no-self-update
        rustup default "$VERSION"
      shell: bash
      env:
        VERSION: 1.100.1
    - uses: Swatinem/rust-cache@v2
      with:
        shared-key: ${{ inputs.cache }}
    - uses: actions/setup-node@v7
      with:
        node-version: 26
        cache: npm
    - uses: actions/setup-go@v7
      with:
        go-version: '1.26'
        cache: false
