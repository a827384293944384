# New advisories also concern code that has not changed, so govulncheck runs each week too.
name: vulncheck

on:
  schedule:
    - cron: "23 1 * * 1" # Monday, 09:23 in UTC+8
  workflow_dispatch:

permissions:
  contents: read

jobs:
  vulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: make vulncheck
