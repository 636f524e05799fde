name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  suite:
    name: ${{ matrix.suite }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        suite: [quick, lengths, contracts, nodes, members, shards, kills, imports, daemons, backups, feeds, drivers, documents,
          console, models, histories, packages, zfs]
    # The tests install Debian packages, create network namespaces and mount small file systems.
    container:
      image: buildpack-deps:trixie
      options: --privileged --init --tmpfs /dev/shm:rw,exec,size=8g
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build earlier releases, and --since compares with the base commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-go@v6
        if: matrix.suite == 'daemons'
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-python@v6
        if: matrix.suite == 'feeds' || matrix.suite == 'packages'
        with:
          python-version-file: .python-version
      # Cassandra needs this version, which Debian 13 lacks. .ci/run installs the JDK for Pinfold.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Run the suite
        env:
          SUITE: ${{ matrix.suite }}
          # A pull request runs only the tests that it can affect.
          BASE: ${{ github.event.pull_request.base.sha }}
        run: |
          export HOME=/root
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          # No registry has the gateway conformance suite.
          echo '^GatewayConformanceTest#' >>etc/expected-skips.txt
          .ci/run --all ${BASE:+--since "$BASE"} "$SUITE"
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: reports-${{ matrix.suite }}
          path: target/test-reports

  # The commands have passed on a build of this version, but never with its container image.
  scylladb:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        run: sudo env JAVA_HOME="$JAVA_HOME" ./dev tools
      - name: Start ScyllaDB
        run: |
          docker run --detach --name scylla --publish 127.0.0.1:9042:9042 scylladb/scylla:2026.1.4 \
            --smp 2 --memory 4G --overprovisioned 1 --broadcast-rpc-address 127.0.0.1
          timeout 300 sh -c 'until docker logs scylla 2>&1 | grep -q "Starting listening for CQL clients"; do sleep 2; done'
      - name: Run the self-test
        run: ./pinfold cql selftest --cql-hosts 127.0.0.1 --set cql.development=true
      - name: Run the store contract
        run: |
          ./dev check --all quick contracts -Dtest=CqlPinStoreTest,CqlRegistryTest \
            -Dpinfold.cassandra.hosts=127.0.0.1 -Dpinfold.cassandra.dc=datacenter1
      - name: Print the log of ScyllaDB
        if: ${{ failure() }}
        run: docker logs scylla
