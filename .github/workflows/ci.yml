# Runs .ci/run. See test/README.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      image: node:26.15.1-bookworm
      # test/nodes/README.md explains these options.
      options: --init --privileged --cgroupns=host --volume /tmp --shm-size 2g
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The compatibility tests need the commits of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run
      - if: always()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: results-ci-${{ github.run_attempt }}
          path: .build/test-results
          include-hidden-files: true
