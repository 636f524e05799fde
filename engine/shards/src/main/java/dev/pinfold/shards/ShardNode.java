package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.replication.link.LinkService;
import dev.pinfold.shards.leader.Host;
import dev.pinfold.shards.map.Amendment;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Json;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One of the processes that keep documents in shards. It has a map, runs the copies that this
/// gives it, and takes any request.
///
/// Safe for use by many threads.
public final class ShardNode implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ShardNode.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration MEASURE_EVERY = Duration.ofSeconds(3);

  /// Without tidings for so long it is out of touch.
  private static final Duration SILENCE = Duration.ofSeconds(10);

  /// How a node is, as far as it knows without asking.
  ///
  /// @param loads of the shards that it leads
  /// @param bytes that the files of its copies take
  /// @param alerts as the directory last told them
  public record Status(
      long epoch,
      int shards,
      int transfers,
      int copies,
      List<Load> loads,
      long bytes,
      long capacity,
      double pressure,
      Host.Tally tally,
      Map<String, String> alerts) {}

  private final NodeOptions options;
  private final ShardMap map = new ShardMap();
  private final Connections connections;
  private final Router router;
  private final Host host;
  private final Copies copies;
  private final Reception reception;
  private final Seldom seldom = new Seldom();
  private final List<Thread> threads = new ArrayList<>();
  private @Nullable Runnable deafen;
  private volatile boolean closed;
  private volatile Reply.Tidings tidings = new Reply.Tidings(List.of(), Map.of(), Map.of());
  private volatile long heard = System.nanoTime();
  private volatile String trouble = "it is starting";
  private volatile long bytes;
  private volatile double pressure;

  // For one of its threads each.
  private boolean joined;
  private long saved;
  private long measured = System.nanoTime();

  private ShardNode(NodeOptions options) {
    this.options = options;
    this.connections =
        new Connections(options.self().name(), options.tls(), () -> map.header().cluster());
    this.router = new Router(map, connections, Cluster.PATIENCE);
    this.host = new Host(router, () -> tidings.pressures(), new Host.Tally());
    this.copies = new Copies(options, host);
    this.reception = new Reception(map, copies);
  }

  /// Starts a node. It joins its cluster, or founds it, when others answer.
  ///
  /// @throws ProblemException `cannot_listen`, `node_renamed`, `format_newer`, `storage_failed`
  public static ShardNode start(NodeOptions options) {
    ShardNode node = new ShardNode(options);
    try {
      node.start();
      return node;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /// What a node keeps beside its copies.
  private record Stored(String node, Amendment map) {}

  private Path file() {
    return options.directory().resolve("map.json");
  }

  private void start() {
    try {
      Files.createDirectories(options.directory());
      if (Files.exists(file())) {
        Stored stored = Json.decode(Files.readAllBytes(file()), Stored.class);
        if (!stored.node().equals(options.self().name())) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  "node_renamed",
                  options.directory()
                      + " is that of the node "
                      + stored.node()
                      + ": under another name a node joins with an empty directory"));
        }
        map.apply(stored.map());
      }
    } catch (IOException | UncheckedIOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "storage_failed",
              file()
                  + " cannot be read; without it the node takes the map from the others: "
                  + e.getMessage()),
          e);
    }
    deafen =
        new LinkService(
                new InetSocketAddress(options.listenHost(), options.self().port()),
                options.tls() == null ? null : options.tls().read(),
                () -> map.header().cluster(),
                reception::answer)
            .listen();
    repeat("shard-heartbeat", this::beat);
    repeat("shard-copies", this::keepCopies);
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private void repeat(String name, Work work) {
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .start(
                () -> {
                  while (!closed) {
                    try {
                      work.run();
                    } catch (InterruptedException _) {
                      return;
                    } catch (IOException | RuntimeException e) {
                      failed(e);
                      LockSupport.parkNanos(PAUSE.toNanos());
                    }
                  }
                }));
  }

  private void failed(Exception failure) {
    if (closed) {
      return;
    }
    if (failure instanceof ProblemException known) {
      trouble = known.problem().message();
      seldom.say(
          known.problem().code(),
          more ->
              LOG.log(
                  Refusals.isPassing(known) ? System.Logger.Level.INFO : System.Logger.Level.ERROR,
                  "the node waits: " + known.problem().message() + more));
    } else {
      seldom.say(
          "", more -> LOG.log(System.Logger.Level.ERROR, "the node tries again" + more, failure));
    }
  }

  private void beat() {
    if (map.epoch() == 0) {
      findCluster();
    }
    if (!joined || map.node(options.self().name()) == null) {
      // One that was forgotten while it ran had been drained.
      router.amend(new Event.Join(options.self().with(joined, false)));
      joined = true;
    }
    Reply.Tidings next =
        router.ask(
            Shard.DIRECTORY,
            new Request.Heartbeat(
                options.self().name(), map.epoch(), copies.loads(), copies.voters(), pressure),
            Reply.Tidings.class);
    next.amendments().forEach(map::apply);
    tidings = next;
    heard = System.nanoTime();
    trouble = "";
  }

  /// The first of the founders makes the cluster when all have said that they are in none.
  private void findCluster() {
    List<String> founders = options.steering().founders();
    String self = options.self().address();
    ProblemException silence = null;
    for (String other : founders) {
      try {
        if (!other.equals(self) && map.epoch() == 0) {
          connections.discover(other).forEach(map::apply);
        }
      } catch (ProblemException e) {
        silence = Refusals.elsewhere(other + " does not answer: " + e.problem().message());
      }
    }
    if (map.epoch() > 0) {
      return;
    }
    if (silence != null || !founders.getFirst().equals(self)) {
      throw silence != null
          ? silence
          : Refusals.elsewhere(founders.getFirst() + " has not founded the cluster yet");
    }
    try {
      if (options.volumes().names().stream().anyMatch(name -> name.startsWith("shard-"))) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CONFLICT,
                "map_lost",
                "it has copies but no map, so it founds no new cluster: name a node of the old one"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    map.apply(
        Amendment.first(
            UUID.randomUUID().toString(),
            SlotHash.drawn(new SecureRandom(), true),
            options.self(),
            options.steering().tier()));
  }

  /// The map is on the disk before a copy starts by it, so that a new start finds all copies.
  private void keepCopies() throws IOException, InterruptedException {
    long epoch = map.epoch();
    if (epoch > saved) {
      Amendment whole = map.whole();
      Disk.replace(file(), Json.encode(new Stored(options.self().name(), whole)));
      if (copies.follow(whole)) {
        saved = whole.header().epoch();
      } else {
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
    if (System.nanoTime() - measured > MEASURE_EVERY.toNanos()) {
      measured = System.nanoTime();
      bytes = copies.bytes();
      pressure = copies.pressure(bytes);
    }
    map.awaitAfter(epoch, MEASURE_EVERY);
  }

  /// Its cluster, through its own map.
  public Cluster cluster() {
    return new Cluster(router, () -> {});
  }

  /// Whether the cluster has its first shards, and the node knows them.
  public boolean hasBegun() {
    return map.header().lastShard() > 0;
  }

  /// Why requests should go to other nodes; null if they may come here.
  public @Nullable String unready() {
    String why = trouble;
    if (!why.isEmpty() && (!hasBegun() || System.nanoTime() - heard > SILENCE.toNanos())) {
      return why;
    }
    return hasBegun() && map.owners().stream().allMatch(shard -> shard.stage() == Shard.Stage.READY)
        ? null
        : "the cluster begins when all its first nodes have started";
  }

  public Status status() {
    Map<String, String> alerts = new LinkedHashMap<>(tidings.alerts());
    if (System.nanoTime() - heard > SILENCE.toNanos()) {
      alerts.put("leader", "this node does not reach the directory: " + trouble);
    }
    return new Status(
        map.epoch(),
        map.owners().size(),
        map.transfers().size(),
        copies.size(),
        copies.loads(),
        bytes,
        options.self().capacity(),
        pressure,
        host.tally(),
        alerts);
  }

  /// Hands its leads on, and stops.
  @Override
  public void close() {
    closed = true;
    copies.retire();
    threads.forEach(Thread::interrupt);
    threads.forEach(Threads::join);
    if (deafen != null) {
      deafen.run();
    }
    reception.close();
    copies.close();
    connections.close();
  }
}
