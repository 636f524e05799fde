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
      - uses: mamba-org/setup-micromamba@v3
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
      - uses: actions/upload-artifact@v7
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

  # This job has never run, because the project's test machines have no container engine.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      # The daemons stay out of the public IPFS network.
      KUBO_CONFIG: |
        Bootstrap []
        Routing.Type "none"
        Routing.DelegatedRouters []
        DNS.Resolvers {}
        Ipns.DelegatedPublishers []
        AutoConf.Enabled false
        AutoTLS.Enabled false
        Plugins.Plugins.telemetry.Config.Mode "off"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Build the images
        run: |
          sudo env JAVA_HOME="$JAVA_HOME" ./dev tools
          ./dev package "$(uname -m)"
          docker build -f etc/packages/Containerfile -t localhost/pinfold:test target/packages
          docker build -f etc/packages/Containerfile -t localhost/pinfold-agent:test --target agent target/packages
      - name: Store and read a file with Compose
        working-directory: etc/compose
        env:
          SERVER_IMAGE: localhost/pinfold:test
          AGENT_IMAGE: localhost/pinfold-agent:test
        run: |
          docker compose up -d
          docker compose exec -T one sh -s < ../../trials/acceptance/src/test/sh/store-file.sh > /tmp/cid
          curl --fail --retry 20 --retry-all-errors -o /tmp/read "http://127.0.0.1:8080/ipfs/$(cat /tmp/cid)"
          docker compose exec -T one cat /usr/bin/true | cmp - /tmp/read
          docker compose down --volumes
      - name: Store and read a file with the chart
        run: |
          kind create cluster --wait 5m
          kind load docker-image localhost/pinfold:test localhost/pinfold-agent:test
          { echo 'kubo:'; echo '  config:'; printf '%s' "$KUBO_CONFIG" | sed 's/ /: /; s/^/    /'; } > /tmp/values.yaml
          helm install pins etc/helm/pinfold --wait --timeout 15m -f /tmp/values.yaml --set members=3 \
            --set server.image=localhost/pinfold:test,agent.image=localhost/pinfold-agent:test
          kubectl exec -i pins-server-0 -- sh -s < trials/acceptance/src/test/sh/store-file.sh > /tmp/cid
          kubectl port-forward service/pins-gateway 8080 &
          curl --fail --retry 20 --retry-all-errors -o /tmp/read "http://127.0.0.1:8080/ipfs/$(cat /tmp/cid)"
          kubectl exec pins-server-0 -- cat /usr/bin/true | cmp - /tmp/read
      - name: Print the logs
        if: ${{ failure() }}
        run: |
          docker compose -f etc/compose/compose.yaml logs
          kubectl logs --all-containers --prefix --tail 200 -l app.kubernetes.io/name=pinfold
