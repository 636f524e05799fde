package dev.pinfold.feeds.caches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.feeds.Remote;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two servers share a cache on Redis Cluster, behind Sentinel, and as the ACL user of the manual.
@Tag("feeds")
final class RedisDeploymentsTest {
  public record Value(String text) {}

  private final List<AutoCloseable> started = new ArrayList<>();
  private final RedisClient client = RedisClient.create();
  private Registry registry;
  private Channel one;
  private Channel two;
  private int round;
  private volatile String password = Systems.SECRET;

  @BeforeEach
  void openStore(@TempDir Path directory) {
    started.add(client);
    registry = new DocumentRegistry(started(Database.open(directory)));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : started.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T started(T resource) {
    started.add(resource);
    return resource;
  }

  private <T> T on(SystemProcess redis, Function<RedisCommands<String, String>, T> command) {
    RedisURI uri =
        RedisURI.Builder.redis("127.0.0.1", redis.port())
            .withPassword(Systems.SECRET.toCharArray())
            .build();
    try (StatefulRedisConnection<String, String> connection = client.connect(uri)) {
      return command.apply(connection.sync());
    }
  }

  private void run(SystemProcess redis, CommandType command, String arguments) {
    CommandArgs<String, String> args = new CommandArgs<>(StringCodec.UTF8);
    List.of(arguments.split(" ", -1)).forEach(args::add);
    on(redis, commands -> commands.dispatch(command, new StatusOutput<>(StringCodec.UTF8), args));
  }

  /// Starts a server with the user `pinfold`, as the manual defines it.
  private SystemProcess redis(String... options) throws IOException {
    SystemProcess redis = started(Systems.redis(options));
    String manual = Files.readString(Path.of("../../docs/operations/caching.md"));
    for (String line : manual.lines().filter(each -> each.startsWith("ACL ")).toList()) {
      if (!line.contains("cluster") || List.of(options).contains("--cluster-enabled")) {
        run(redis, CommandType.ACL, line.substring(4).replace("PASSWORD", Systems.SECRET));
      }
    }
    return redis;
  }

  private static Remote remote(String url) {
    return new Remote(URI.create(url), "pinfold", Systems.SECRET, null);
  }

  private void connect(Remote remote) {
    assertNull(RedisProbe.failure(remote));
    Supplier<Remote> current = () -> new Remote(remote.url(), remote.user(), password, null);
    one = started(new Channel(current, registry, Clock.systemUTC()));
    two = started(new Channel(current, registry, Clock.systemUTC()));
  }

  private static void await(String what, BooleanSupplier condition) {
    Poll.every(100, Duration.ofMinutes(3)).until(what, condition::getAsBoolean);
  }

  /// Waits until values pass through Redis under keys of many slots, and invalidations arrive.
  private void assertShared() throws InterruptedException {
    SharedCache first = new SharedCache(one);
    SharedCache second = new SharedCache(two);
    for (int key = 0; key < 10; key++) {
      await(
          "a value from the other server",
          () -> {
            String name = "key-" + ++round;
            read(first, name, "old");
            // The response to this command follows the one that stores the value.
            String _ = one.link.send(redis -> redis.getrange(one.prefix + name, 0, 0)).get();
            return read(second, name, "missed").equals("old");
          });
      String name = "key-" + round;
      first.changed(List.of(name));
      await("the invalidation", () -> read(second, name, "new").equals("new"));
    }
    await(
        "a shared rate limit",
        () -> {
          String name = "owner-" + ++round;
          return new SharedBuckets(one).take(name, 0.001, 1) == 0
              && new SharedBuckets(two).take(name, 0.001, 1) > 0;
        });
  }

  private static String read(SharedCache cache, String key, String stored) {
    return Objects.requireNonNull(cache.get(key, Value.class, _ -> key, () -> new Value(stored)))
        .text();
  }

  private boolean isSynchronized(SystemProcess replica) {
    return on(replica, RedisCommands::info).contains("master_link_status:up");
  }

  @Test
  void followsAFailoverInACluster() throws Exception {
    List<SystemProcess> nodes = new ArrayList<>();
    String firstBus = String.valueOf(Ports.free());
    for (int node = 0; node < 4; node++) {
      nodes.add(
          redis(
              "--cluster-enabled", "yes",
              "--cluster-port", node == 0 ? firstBus : String.valueOf(Ports.free()),
              "--cluster-node-timeout", "3000",
              "--repl-diskless-sync-delay", "0"));
      run(nodes.getLast(), CommandType.CLUSTER, "SET-CONFIG-EPOCH " + (node + 1));
      if (node < 3) {
        int[] slots = IntStream.range(16_384 * node / 3, 16_384 * (node + 1) / 3).toArray();
        on(nodes.getLast(), redis -> redis.clusterAddSlots(slots));
      }
    }
    for (SystemProcess node : nodes.subList(1, 4)) {
      run(node, CommandType.CLUSTER, "MEET 127.0.0.1 " + nodes.getFirst().port() + " " + firstBus);
    }
    for (SystemProcess node : nodes) {
      await("the cluster", () -> on(node, RedisCommands::clusterInfo).contains("state:ok"));
    }
    // The only host in the URL is the one with the channel's slot, and it will fail.
    int slot = SlotHash.getSlot(Roster.sign(registry, "", false, 1).prefix() + "news");
    SystemProcess primary = nodes.get((3 * slot + 2) / 16_384);
    String id = on(primary, RedisCommands::clusterMyId);
    on(nodes.getLast(), redis -> redis.clusterReplicate(id));
    await("the replica", () -> isSynchronized(nodes.getLast()));
    connect(remote(primary.url("redis", "").toString()));
    assertShared();
    primary.kill();
    assertShared();
    assertNull(
        RedisProbe.failure(
            remote(primary.url("redis", "") + ",127.0.0.1:" + nodes.getLast().port())));
  }

  @Test
  void followsAFailoverBySentinel() throws Exception {
    SystemProcess primary = redis("--repl-diskless-sync-delay", "0");
    SystemProcess replica = redis("--replicaof", "127.0.0.1", String.valueOf(primary.port()));
    await("the replica", () -> isSynchronized(replica));
    SystemProcess sentinel = started(Systems.redisSentinel(primary));
    connect(remote(sentinel.url("redis-sentinel", "#main").toString()));
    assertShared();
    primary.kill();
    assertShared();
  }

  @Test
  void reportsEachMissingPermission() throws Exception {
    SystemProcess redis = redis();
    Remote remote = remote(redis.url("redis", "").toString());
    for (String command :
        List.of("eval", "time", "get", "set", "publish", "subscribe", "getrange")) {
      run(redis, CommandType.ACL, "SETUSER pinfold -" + command);
      String failure = String.valueOf(RedisProbe.failure(remote));
      assertTrue(failure.contains("'" + command + "'"), failure);
      run(redis, CommandType.ACL, "SETUSER pinfold +" + command);
    }
    connect(remote);
    assertShared();
    run(redis, CommandType.ACL, "SETUSER pinfold resetchannels");
    await("the alert", () -> String.valueOf(one.failure()).contains("access a channel"));
    run(redis, CommandType.ACL, "SETUSER pinfold &pinfold:*");
    assertShared();
    await("the end of the alert", () -> one.failure() == null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void reconnectsWithARotatedPassword(String clustered) throws Exception {
    SystemProcess redis =
        redis(
            "--cluster-enabled",
            clustered,
            "--cluster-announce-ip",
            "127.0.0.1",
            "--cluster-port",
            "" + Ports.free());
    if (clustered.equals("yes")) {
      run(redis, CommandType.CLUSTER, "ADDSLOTSRANGE 0 16383");
      await(
          "the cluster", () -> on(redis, RedisCommands::clusterInfo).contains("cluster_state:ok"));
    }
    connect(remote(redis.url("redis", "").toString()));
    assertShared();
    run(redis, CommandType.ACL, "SETUSER pinfold resetpass >rotated");
    on(redis, commands -> commands.clientKill(KillArgs.Builder.user("pinfold")));
    await("the alert", () -> one.failure() != null);
    password = "rotated";
    assertShared();
  }

  @Test
  void rejectsSeveralHostsThatAreNoCluster() throws IOException {
    SystemProcess redis = redis();
    assertEquals(
        "the URL has several hosts, but they are not a cluster; for Sentinel, use redis-sentinel://",
        RedisProbe.failure(remote(redis.url("redis", "") + ",127.0.0.1:" + redis().port())));
  }
}
