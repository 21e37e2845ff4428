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
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # Debian 12 with git and Node.js. The tests create network namespaces.
      image: node:22-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: clients/go/go.sum
      - uses: azure/setup-kubectl@v4
      - uses: actions/cache@v5
        with:
          path: |
            /root/.m2/repository
            ~/.cache/nexusd
          key: build-${{ hashFiles('**/pom.xml', 'scripts/releases') }}
          restore-keys: build-
      - name: Install the JDK, Maven and pip
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends openjdk-17-jdk-headless maven python3-pip
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-reports
          path: '**/target/*-reports'

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B -ntp -Pcoverage test
      - uses: actions/upload-artifact@v6
        with:
          name: coverage
          path: target/coverage
