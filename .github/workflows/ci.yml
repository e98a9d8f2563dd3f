# This workflow has not run on GitHub yet. Until it does, the files for Docker are only linted, and
# their steps run in a Linux shell.
name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - name: Run all tests
        if: github.event_name == 'pull_request' || github.event_name == 'push'
        run: .ci/run
      - name: Run all tests on both engines, and with more seeds
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: TEST_ENGINES=native,wasm TEST_SCALE=10 .ci/run
      - name: Run Go's tests of the language with hooks
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: go -C packages/go/hooks test -run Language -language -timeout 1h
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-results
          path: test-results

  platforms:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-latest, shell: bash, start: ./raft-stress, npm: npm }
          - { os: windows-latest, shell: powershell, start: .\raft-stress, npm: npm.cmd }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: ${{ matrix.shell }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - name: Run the first command of the README
        run: ${{ matrix.start }} TestBackup2B -n 50 -p 4
      - name: Run a Go lab as WebAssembly
        run: ${{ matrix.start }} --go examples/go-lab/raft 2A TestPersist12C -n 2 --engine wasm
      - name: Run a Go lab with a process for each server
        run: ${{ matrix.start }} --go examples/go-lab/processes -n 2 --engine wasm
      - name: Run the second command of the README
        run: ${{ matrix.npm }} test

  container:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - run: ./raft-stress --version
      - name: Run a lab with processes and the race detector in Docker
        run: >-
          docker compose -f packages/cli/templates/container/compose.yaml run --build --rm
          -v "$PWD/examples/go-lab:/lab/go-lab" -w /lab/go-lab
          linux raft-stress --go processes --engine native -r -n 2

  coverage:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - run: .ci/run --coverage
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: coverage
          path: test-results/coverage

  versions:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        row: [oldest, newest, next, wasm, arm64, libraries, servers, runners, windows, install]
    runs-on: ${{ matrix.row == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - uses: mamba-org/setup-micromamba@v3
      - if: matrix.row == 'runners'
        run: sudo apt-get update && sudo apt-get install -y libgtest-dev
      - run: .ci/versions ${{ matrix.row }}
