# Runs the long tier and the end-to-end scenarios in shards. See test/README.md.
name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of the tests, a positive integer
        default: "1"
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        tier: [long, e2e]
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-24.04
    container:
      image: node:26.15.1-bookworm
      # test/nodes/README.md explains these options.
      options: --init --privileged --cgroupns=host --volume /tmp --shm-size 2g
    timeout-minutes: 210
    env:
      TIER: ${{ matrix.tier }}
      SHARD: ${{ matrix.shard }}/8
      RADONDB_TEST_SEED: ${{ github.event.inputs.seed }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The compatibility tests need the commits of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/install --long --system-only
      - if: matrix.tier == 'long'
        run: npm run tools -- --gitops
      # A shard that its budget cuts fails, and still has the time to upload its results.
      - run: npm run "test:$TIER" -- --shard "$SHARD" --budget 100m
      - if: always()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: results-${{ matrix.tier }}-${{ matrix.shard }}-${{ github.run_attempt }}
          path: .build/test-results
          include-hidden-files: true
