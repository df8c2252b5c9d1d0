# Follows the install guide on kind with the official MySQL images, and runs the drill.
# The steps are in .ci/kind. See test/README.md.
name: kind

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  images:
    runs-on: ubuntu-24.04
    # The images are built on Debian.
    container: node:26.15.1-bookworm
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - run: npm ci
      - run: .ci/kind images
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: kind-images
          path: .build/kind/images.tar
          include-hidden-files: true
          overwrite: true
          retention-days: 1

  drill:
    needs: images
    strategy:
      fail-fast: false
      matrix:
        series: ["8.4", "9.7"]
    # The runner has Docker, kind and kubectl.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      MYSQL_SERIES: ${{ matrix.series }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@6044e13b5dc448c55e2357c09f80417699197238 # v6.2.0
        with:
          node-version: "26.15.1"
      - run: npm ci
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: kind-images
          path: .build/kind
      # The runner's AppArmor profile for its own MySQL would also confine /usr/sbin/mysqld in kind.
      # Not every runner image loads it.
      - run: sudo apparmor_parser --remove /etc/apparmor.d/usr.sbin.mysqld || true
      - run: .ci/kind cluster
      - run: .ci/kind install
      - run: .ci/kind drill
      - if: ${{ !cancelled() }}
        run: .ci/kind report
      - run: .ci/kind uninstall
      - if: always()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: kind-${{ matrix.series }}-${{ github.run_attempt }}
          path: .build/kind/results
          include-hidden-files: true
