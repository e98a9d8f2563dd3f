# Copy this file to .github/workflows/raft-nightly.yml, and change the values below env.
name: Raft, every night
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  # The git URL of raft-stress
  SOURCE: https://HOST/raft-stress.git
  RAFT: src/raft.ts
  TESTS: 2A 2B 2C 2D 2X
  RUNS: 20000
  # Commit the logs of fixed failures here.
  KEPT_LOGS: regressions
jobs:
  gate:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - run: npm install --no-save --allow-git=root "git+$SOURCE"
      - name: run
        run: exec node_modules/.bin/raft-stress $TESTS --raft "$RAFT" -p 4 --seed 1
      # Remove the condition once you have kept a log, so that losing the logs fails the job.
      - name: kept failures
        if: hashFiles(format('{0}/**', env.KEPT_LOGS)) != ''
        run: exec node_modules/.bin/raft-stress replay "$KEPT_LOGS" -x -p 4
  shard:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    strategy:
      # Run all shards to the end, even if one has found a failure.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - run: npm install --no-save --allow-git=root "git+$SOURCE"
      # With exec and without npx, raft-stress receives the signal that cancels the job, and
      # records its runs.
      - name: run
        run: >-
          exec node_modules/.bin/raft-stress $TESTS --raft "$RAFT" -n "$RUNS" -p 4 --max-logs 20
          --seed "$GITHUB_RUN_ID" --shard "${{ matrix.shard }}/4" --output results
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
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - run: npm install --no-save --allow-git=root "git+$SOURCE"
      - uses: actions/download-artifact@v8
        with: { pattern: shard-*, merge-multiple: true }
      - name: unpack
        run: |
          for archive in shard-*.tar; do
            mkdir -p "shards/${archive%.tar}"
            tar -xf "$archive" -C "shards/${archive%.tar}"
          done
      # Caches cannot be changed. Each night restores the latest one and saves a new one.
      - uses: actions/cache/restore@v6
        with:
          path: history.jsonl
          key: raft-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: raft-
      - name: merge
        run: >-
          node_modules/.bin/raft-stress merge shards/* --history history.jsonl --junit junit.xml -o all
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
          key: raft-${{ github.run_id }}-${{ github.run_attempt }}
