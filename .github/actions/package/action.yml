name: Package
description: Downloads this run's tarball, and the folder pkg/ that it was packed from.

runs:
  using: composite
  steps:
    - uses: actions/download-artifact@v8
      with:
        name: tarball
    - uses: actions/download-artifact@v8
      with:
        name: pkg
        path: pkg
