package dev.pinfold.bench.cql;

import dev.pinfold.base.Disk;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Contact;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.cql.session.Patience;
import dev.pinfold.cql.session.Slowness;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/// The Cassandra ring of a benchmark run, with production settings. Its keyspaces have up to three
/// replicas and use quorum reads and writes.
final class BenchRing implements AutoCloseable {

  /// How long anything may take on nodes that share the cores of one machine.
  static final Duration LONGEST = Duration.ofMinutes(2);

  private static final Patience PATIENT =
      new Patience(
          LONGEST,
          LONGEST,
          LONGEST,
          5,
          Duration.ofMillis(20),
          Duration.ofSeconds(1),
          // A read that is sent twice would be counted once.
          Duration.ZERO);

  private static final Slowness NOT_NOTED = new Slowness(Duration.ofHours(1), 0);

  private final Path directory;
  private final Ring ring;

  private BenchRing(Path directory, Ring ring) {
    this.directory = directory;
    this.ring = ring;
  }

  static BenchRing start(int nodes, boolean optimized, int heapMegabytes)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("pinfold-bench-cql");
    RingOptions options =
        RingOptions.defaults()
            .withCommitLogSync(CommitLogSync.PERIODIC)
            .withHeapMegabytes(heapMegabytes)
            .withRequestTimeout(LONGEST);
    return new BenchRing(
        directory,
        Ring.start(nodes, directory, optimized ? options.withOptimizingCompiler() : options));
  }

  /// A new connection to a keyspace, which is made with its tables if it is not there.
  Cql open(String keyspace) {
    return open(keyspace, Math.min(3, ring.nodes().size()));
  }

  /// Connects to a keyspace, and creates it with this replication factor if it does not exist.
  Cql open(String keyspace, int replicas) {
    CqlConfig near =
        CqlConfig.of(
            ring.contactPoints().stream()
                .map(at -> new Contact(at.getAddress().getHostAddress(), at.getPort()))
                .toList(),
            keyspace);
    CqlConfig config =
        new CqlConfig(
            near.hosts(),
            keyspace,
            null,
            near.consistency(),
            near.serial(),
            PATIENT,
            near.load(),
            near.breaking(),
            NOT_NOTED,
            null,
            null);
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), replicas)));
    return CqlSessions.open(config, Observer.NONE);
  }

  /// Returns the options of a server that creates a keyspace with one replica.
  String[] serverOptions(String keyspace) {
    InetSocketAddress first = ring.contactPoints().getFirst();
    return new String[] {
      "--store=cql",
      "--cql-hosts=" + first.getAddress().getHostAddress() + ":" + first.getPort(),
      "--set=cql.keyspace=" + keyspace,
      "--set=cql.development=true",
      "--set=cql.replication=" + ring.dataCentre() + "=1",
      "--set=cql.connect-timeout=1m",
      "--set=cql.request-timeout=2m",
      "--set=cql.attempt-timeout=1m",
      "--set=cql.speculate-after=0s"
    };
  }

  /// Returns a directory that is deleted with the ring.
  Path directory() {
    return directory;
  }

  /// The store of a connection, which it closes.
  static CqlPinStore store(Cql cql, Clock clock, String node) {
    return CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), clock, node);
  }

  /// Returns the processor time that each node has used so far, in milliseconds.
  long[] processorMillis() {
    return ring.nodes().stream().mapToLong(node -> node.processorTime().toMillis()).toArray();
  }

  @Override
  public void close() throws IOException {
    ring.close();
    Disk.deleteTree(directory);
  }
}
