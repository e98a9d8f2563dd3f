name: Set up Node and Go
description: Installs Node and Go, and restores Go's module and build caches.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 20
        # pnpm is only installed later, by scripts/launch.mjs.
        package-manager-cache: false
    - uses: actions/setup-go@v6
      with:
        # The stored explanations of failures are exact for this version.
        go-version: "1.26"
        cache-dependency-path: |
          examples/*/go.sum
          packages/engine/runtime/library/**/*.go
