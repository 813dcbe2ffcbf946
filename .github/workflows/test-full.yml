name: test-full
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends kcat iproute2 netcat-openbsd procps openssh-server microsocks
      # As root, because some tests mount a small disk or create network namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" npm run test:full -- --strict
