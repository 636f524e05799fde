package dev.pinfold.verify.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Nodes `n0`, `n1`… as processes. For root each has a network namespace, in which it can be cut
/// off from the others while clients still reach it.
public final class Nodes implements AutoCloseable {
  static final int COPIES_MAX = 24;

  /// For what never comes; nothing passes by it.
  private static final Duration NEVER = Duration.ofMinutes(4);

  private static final int MOST = 6;

  /// The acceptance tests use the networks below this number.
  private static final int FIRST_NET = 128;

  private static final int NO_NET = -1;

  /// The third byte of the addresses.
  private final int net = claimNet();

  private final String name = "ps" + net;
  private final String log = "nodes-" + Long.toUnsignedString(System.nanoTime(), 36);
  private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();

  private final Path directory;
  private final int founders;
  private final List<String> settings;
  private final boolean isolated;
  private final Map<Integer, Process> running = new ConcurrentHashMap<>();
  private final Cluster cluster;

  /// Starts a cluster, and waits until all its shards are ready.
  ///
  /// @param settings of [NodeProcess], as `NAME=VALUE`
  public Nodes(Path directory, int founders, int shards, String... settings) {
    this.directory = directory;
    this.founders = founders;
    this.settings =
        Stream.concat(Stream.of("shards=" + shards), Stream.of(settings))
            .map(each -> "-D" + each)
            .toList();
    // The addresses are of the range that is set aside for tests of networks.
    this.isolated = net != NO_NET;
    assertTrue(
        !isolated
            || shell(
                    """
    ip address add 198.18.$net.1/24 dev $n
    for i in $(seq 0 %d); do
      ip netns add $n-$i
      ip link add $n-$i up master $n type veth peer name eth netns $n-$i
      ip -n $n-$i address add 198.18.$net.1$i/24 dev eth
      ip -n $n-$i link set eth up
      ip -n $n-$i link set lo up
    done
    """
                        .formatted(MOST - 1))
                == 0);
    IntStream.range(0, founders).forEach(this::launch);
    IntStream.range(0, founders).forEach(this::awaitMap);
    this.cluster = connect();
    await("all shards are ready", () -> overview().allShards() == shards && isCalm());
  }

  /// Creates a bridge, whose name reserves its network among concurrent tests. Only root can.
  private static int claimNet() {
    return IntStream.range(FIRST_NET, 256)
        .filter(net -> run("ip link add ps" + net + " up type bridge 2>/dev/null") == 0)
        .findFirst()
        .orElse(NO_NET);
  }

  private int shell(String script) {
    return run("n=" + name + " net=" + net + "\n" + script);
  }

  private static int run(String script) {
    try {
      return new ProcessBuilder("sh", "-ec", script)
          .inheritIO()
          .start()
          .onExit()
          .join()
          .exitValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String host(int node) {
    return isolated ? "198.18." + net + ".1" + node : "127.0.0.1";
  }

  private int port(int node) {
    return ports.computeIfAbsent(node, _ -> Ports.range(COPIES_MAX + 1));
  }

  public String address(int node) {
    return host(node) + ":" + port(node);
  }

  private List<String> founders() {
    return IntStream.range(0, founders).mapToObj(this::address).toList();
  }

  /// Another client.
  public Cluster connect() {
    return Cluster.connect(founders(), null);
  }

  public Cluster cluster() {
    return cluster;
  }

  public Overview overview() {
    return cluster.overview(0, Integer.MAX_VALUE);
  }

  /// The shards that have slots, in the order of those.
  public List<Overview.ShardSeen> owners() {
    return overview().shards().stream()
        .filter(seen -> !seen.shard().slots().isEmpty())
        .sorted(Comparator.comparingInt(seen -> seen.shard().slots().from()))
        .toList();
  }

  /// Whether all nodes and copies are there, and none moves.
  public boolean isCalm() {
    Overview now = overview();
    return now.underWay() == 0 && now.alerts().isEmpty();
  }

  public Path directory(int node) {
    return directory.resolve("n" + node);
  }

  public long pid(int node) {
    return running.get(node).pid();
  }

  /// Returns when it has a map.
  public void start(int node) {
    launch(node);
    awaitMap(node);
  }

  private void awaitMap(int node) {
    await(
        "n" + node + " has a map",
        () -> {
          try (Cluster _ = Cluster.connect(List.of(address(node)), null)) {
            return true;
          } catch (ProblemException _) {
            return false;
          }
        });
  }

  private void launch(int node) {
    List<String> command =
        new ArrayList<>(isolated ? List.of("ip", "netns", "exec", name + "-" + node) : List.of());
    command.addAll(
        List.of(
            ProcessHandle.current().info().command().orElseThrow(),
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=256m",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            System.getProperty("java.class.path")));
    command.addAll(settings);
    command.addAll(
        List.of(
            NodeProcess.class.getName(),
            directory(node).toString(),
            "n" + node,
            host(node),
            Integer.toString(port(node)),
            String.join(",", founders())));
    try {
      Path logs = Files.createDirectories(Path.of("target", "nodes"));
      running.put(
          node,
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(
                      logs.resolve(log + "-n" + node + ".log").toFile()))
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void kill(int node) {
    running.remove(node).destroyForcibly().onExit().join();
  }

  /// Stops it in order.
  public void stop(int node) {
    Process process = running.remove(node);
    process.destroy();
    process.onExit().join();
  }

  public void pause(int node, boolean paused) {
    assertEquals(0, shell("kill -" + (paused ? "STOP " : "CONT ") + pid(node)));
  }

  public boolean canCut() {
    return isolated;
  }

  /// Drops all that a node and the others send each other, or no longer.
  public void cut(int node, boolean cut) {
    for (int other = 0; other < MOST; other++) {
      if (other != node) {
        assertEquals(
            0,
            shell(
                "ip -n $n-%1$d route %3$s 198.18.$net.1%2$d dev lo; ip -n $n-%2$d route %3$s 198.18.$net.1%1$d dev lo"
                    .formatted(node, other, cut ? "add" : "delete")));
      }
    }
  }

  public void await(String what, BooleanSupplier condition) {
    Poll.every(200, NEVER)
        .until(
            () ->
                what
                    + "; logs are in target/nodes/"
                    + log
                    + "*"
                    + (cluster == null ? "" : ": " + overview()),
            condition::getAsBoolean);
  }

  @Override
  public void close() {
    cluster.close();
    running.values().forEach(Process::destroyForcibly);
    running.keySet().forEach(this::kill);
    if (isolated) {
      assertEquals(
          0,
          shell(
              "for i in $(seq 0 "
                  + (MOST - 1)
                  + "); do ip link delete $n-$i; ip netns delete $n-$i; done; ip link delete $n"));
    }
  }
}
