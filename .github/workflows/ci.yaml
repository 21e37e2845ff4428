name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Debian 12 with git and Node.js. The tests create network namespaces.
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build the last release from the history.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version-file: clients/go/go.mod
          cache-dependency-path: clients/go/go.sum
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
      - uses: azure/setup-kubectl@v4
      - uses: actions/cache@v5
        with:
          path: |
            /root/.m2/repository
            ~/.cache/nexusd
          key: build-${{ hashFiles('**/pom.xml', 'scripts/releases') }}
          restore-keys: build-
      - name: Install Maven
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          echo "$(./mvnw --version | sed -n 's/^Maven home: //p')/bin" >>"$GITHUB_PATH"
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-reports
          path: '**/target/*-reports'

  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp -Pcoverage -Dnexusd.long test
      - uses: actions/upload-artifact@v6
        with:
          name: coverage
          path: target/coverage
