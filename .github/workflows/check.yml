# These checks need only Go, make and a C compiler. .ci/run adds those that need root or other programs.
# "make vulncheck" runs govulncheck. It needs the internet, so it runs only here and in vulncheck.yml.
name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  make:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        targets: [demo test LONG=1, check, released, macos-check vulncheck]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # "make released" builds the releases from the history.
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: make ${{ matrix.targets }}
