package dev.pinfold.cassandra;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A ScyllaDB node with two shards. All its ports are on its own loopback address.
///
/// @param apiPort the port of the REST API
record ScyllaProgram(NodeFiles files, RingOptions options, String host, int apiPort)
    implements NodeProgram {

  private static final int SHARD_AWARE_PORT_OFFSET = 10_000;
  private static final int METRICS_PORT = 9180;
  private static final int API_TIMEOUT_MILLIS = 60_000;
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+");

  private Path configuration() {
    return files.directory().resolve("conf");
  }

  @Override
  public void configure(NodeFiles.Identity identity, RingOptions.Place place) throws IOException {
    files.create(place);
    List<String> lines = new ArrayList<>();
    lines.add("cluster_name: pinfold");
    for (String listener : List.of("listen", "rpc", "api", "prometheus")) {
      lines.add(listener + "_address: " + host);
    }
    lines.addAll(
        List.of(
            "api_port: " + apiPort,
            "storage_port: " + identity.storagePort(),
            "native_transport_port: " + identity.nativePort(),
            "seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider,"
                + (" parameters: [{seeds: " + identity.seeds().getFirst() + "}]}]"),
            "endpoint_snitch: GossipingPropertyFileSnitch",
            "num_tokens: " + options.tokens(),
            "tablets_mode_for_new_keyspaces: " + (Database.hasTablets() ? "enabled" : "disabled"),
            // Fewer tablets, and splits without the usual wait of a minute.
            "tablets_initial_scale_factor: 1",
            "tablet_load_stats_refresh_interval_in_seconds: 5",
            "ring_delay_ms: 0",
            "skip_wait_for_gossip_to_settle: 0",
            "auto_snapshot: false"));
    int shardAware = identity.nativePort() + SHARD_AWARE_PORT_OFFSET;
    Certificates certificates = identity.certificates();
    if (certificates == null) {
      lines.add("native_shard_aware_transport_port: " + shardAware);
    } else {
      lines.add("native_shard_aware_transport_port_ssl: " + shardAware);
      Path key = Files.writeString(configuration().resolve("key.pem"), certificates.keyPem());
      lines.add(
          "client_encryption_options: {enabled: true, certificate: '%s', keyfile: '%s', truststore: '%s', require_client_auth: %s}"
              .formatted(
                  certificates.certificate(),
                  key,
                  certificates.certificate(),
                  options.clientEncryption() == ClientEncryption.MUTUAL));
    }
    if (options.commitLogSync() == CommitLogSync.BATCH) {
      lines.addAll(List.of("commitlog_sync: batch", "commitlog_sync_batch_window_in_ms: 2"));
    }
    if (options.authentication()) {
      lines.addAll(
          List.of("authenticator: PasswordAuthenticator", "authorizer: CassandraAuthorizer"));
    }
    for (String kind : NodeFiles.TIMEOUTS) {
      lines.add(kind + "_timeout_in_ms: " + options.requestTimeout().toMillis());
    }
    Files.write(configuration().resolve("scylla.yaml"), lines);
  }

  @Override
  public List<String> command() {
    return List.of(
        "env",
        "SCYLLA_CONF=" + configuration(),
        "scylla",
        "--workdir=" + files.directory(),
        "--developer-mode=1",
        "--smp=2",
        "--memory=2G",
        "--overprovisioned",
        "--max-networking-io-control-blocks=300",
        "--collectd=0");
  }

  @Override
  public List<String> nodetool(List<String> arguments) {
    List<String> command = new ArrayList<>(List.of("scylla", "nodetool"));
    command.addAll(arguments);
    command.addAll(List.of("-h", host, "-p", Integer.toString(apiPort)));
    return command;
  }

  @Override
  public NodeStatus status() throws IOException {
    Map<String, Integer> up = new TreeMap<>();
    String live = get("/gossiper/endpoint/live/");
    for (String address : ADDRESS.matcher(live).results().map(MatchResult::group).toList()) {
      up.put(address, Integer.valueOf(get("/gossiper/generation_number/" + address)));
    }
    return new NodeStatus(Integer.parseInt(get("/storage_service/generation_number")), up);
  }

  /// Compiles a library that hides ScyllaDB's monotonic timers from `faketime`, which would shift
  /// them.
  Path timerLibrary() throws IOException, InterruptedException {
    Path source =
        Files.writeString(
            configuration().resolve("timers.c"),
            """
            #include <sys/syscall.h>
            long syscall(long, ...);
            #define DIRECT(name) int name(long a, long b, long c, long d) { return syscall(SYS_##name, a, b, c, d); }
            DIRECT(timerfd_settime)
            DIRECT(timer_settime)
            """);
    Path library = configuration().resolve("timers.so");
    Programs.run(
        "cc",
        List.of("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString()),
        files.logs().resolve("cc.log"));
    return library;
  }

  String metrics() throws IOException {
    return get(METRICS_PORT, "/metrics");
  }

  private String get(String path) throws IOException {
    return get(apiPort, path);
  }

  private String get(int port, String path) throws IOException {
    URLConnection api =
        URI.create("http://" + host + ":" + port + path).toURL().openConnection(Proxy.NO_PROXY);
    api.setReadTimeout(API_TIMEOUT_MILLIS);
    try (InputStream in = api.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8).strip();
    }
  }

  @Override
  public Path log() {
    return files.output();
  }
}
