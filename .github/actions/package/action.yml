name: Package
description: Downloads this run's tarball, and the folder pkg/ that it was packed from.

runs:
  using: composite
  steps:
    - uses: actions/download-artifact@v7
      with:
        name: tarball
    - uses: actions/download-artifact@v7
      with:
        name: pkg
        path: pkg
