# A quick gate for pull requests, and a night on four machines. Copy this file to
# .github/workflows/raft-stress.yml, and change the values below env. Failures that are listed in
# raft-stress.accepted.json fail neither.
name: raft-stress
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  # The git URL of raft-stress, with a tag or a commit: the cache keeps what is installed.
  SOURCE: https://HOST/raft-stress.git#COMMIT
  PACKAGES: ./...
  GATE_RUNS: 10
  NIGHT_RUNS: 2000
  # Commit the logs of fixed failures here.
  KEPT_LOGS: regressions
jobs:
  gate:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - &checkout
        uses: actions/checkout@v7
      - &node
        uses: actions/setup-node@v7
        with: { node-version: 24 }
      - &go
        id: go
        uses: actions/setup-go@v6
        with: { go-version: stable, cache: false }
      # A pull request gets the cache that the last night has saved.
      - &restore
        id: cache
        uses: actions/cache/restore@v6
        with:
          path: &folders |
            ~/raft-stress
            ~/.cache/raft-stress
            ~/.cache/go-build
            ~/go/pkg/mod
          key: >-
            raft-stress-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ env.SOURCE }}-${{
            hashFiles('**/go.sum') }}
      # Not in the checkout, where ./... would find the Go files of raft-stress.
      - &install
        name: install
        run: |
          [ -d ~/raft-stress ] || npm install --prefix ~/raft-stress --allow-git=root "git+$SOURCE"
          echo ~/raft-stress/node_modules/.bin >> "$GITHUB_PATH"
      - &compile
        name: compile
        run: raft-stress --go "$PACKAGES" --dry-run
      # Before the runs, so that a failure does not lose the cache.
      - &save
        if: steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: *folders
          key: ${{ steps.cache.outputs.cache-primary-key }}
      # With exec, raft-stress receives the signal that cancels the job. With a fixed seed, a job
      # that is started again makes the same runs.
      - name: run
        run: exec raft-stress --go "$PACKAGES" -n "$GATE_RUNS" -p 4 --for 5m --seed 1 -o results
      # Remove the condition once you have kept a log, so that losing the logs fails the job.
      - name: kept failures
        if: hashFiles(format('{0}/**', env.KEPT_LOGS)) != ''
        run: exec raft-stress replay "$KEPT_LOGS" -x -p 4 -o results/kept
      - name: pack
        if: failure()
        run: tar -cf results.tar results
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: results, path: results.tar, overwrite: true }
  shard:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    strategy:
      # Run all shards to the end, even if one has found a failure.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - *checkout
      - *node
      - *go
      - *restore
      - *install
      - *compile
      - *save
      # GitHub ends a job after six hours.
      - name: run
        run: >-
          exec raft-stress --go "$PACKAGES" -n "$NIGHT_RUNS" -p 4 --for 5h --max-logs 20
          --seed "$GITHUB_RUN_ID" --shard "${{ matrix.shard }}/4" -o results
      # upload-artifact refuses some names that tests give their files, such as those with a colon.
      - name: pack
        if: always()
        run: tar -cf "shard-${{ matrix.shard }}.tar" -C results .
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: shard-${{ matrix.shard }}.tar
          # A job that is started again replaces its artifact.
          overwrite: true
  merge:
    needs: shard
    if: always() && github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - *checkout
      - *node
      - *go
      - *restore
      - *install
      - uses: actions/download-artifact@v8
        with: { pattern: shard-*, merge-multiple: true }
      - name: unpack
        run: |
          for archive in shard-*.tar; do
            mkdir -p "shards/${archive%.tar}"
            tar -xf "$archive" -C "shards/${archive%.tar}"
          done
      # Caches cannot be changed. Each night restores the latest history and saves a new one.
      - uses: actions/cache/restore@v6
        with:
          path: history.jsonl
          key: history-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: history-
      - name: merge
        run: raft-stress merge shards/* --history history.jsonl --junit junit.xml -o all
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: junit, path: junit.xml, overwrite: true }
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: report, path: all/report.html, if-no-files-found: ignore, overwrite: true }
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: history.jsonl
          key: history-${{ github.run_id }}-${{ github.run_attempt }}
