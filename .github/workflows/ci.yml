# Runs the commands of CONTRIBUTING.md and RELEASING.md: `.ci/run` on each push, the long tests and the real senders each
# night, and the packaging on a tag.
name: ci

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    # The tests compare Tocsin with the programs of Debian 12, and some mount small file systems.
    container:
      image: node:26.15.1-bookworm
      options: --init --privileged
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v4
        with:
          # The tests build the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
        timeout-minutes: 60
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        name: Fetch the package lists, from which the long tests learn the mirror of Debian
        run: apt-get update
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: npm run test:long

  # No other job needs this job: the tests and a release depend only on the recordings that are committed.
  senders:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    container:
      image: node:26.15.1-bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install jq, which the manual's script for intakes needs
        run: apt-get update && apt-get install --yes --no-install-recommends jq
      - run: npm run test:senders
      - uses: actions/upload-artifact@v4
        with:
          name: recordings
          path: test/support/recorded/senders-*.jsonl
          if-no-files-found: error

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    container: node:26.15.1-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # It provides Helm.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The packages ship the Node.js of the container, because conda-forge can lack the newest security release.
      - run: npm run package -- --node /usr/local
        env:
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release/
          if-no-files-found: error
