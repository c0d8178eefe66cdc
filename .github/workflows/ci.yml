name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # As root on Debian, make test installs what it needs.
    container: golang:1.27-bookworm
    env:
      # The image may be older than the release of Go that go.mod names.
      GOTOOLCHAIN: auto
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
