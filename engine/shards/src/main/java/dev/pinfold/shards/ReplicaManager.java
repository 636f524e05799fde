package dev.pinfold.shards;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.shards.leader.Leader;
import dev.pinfold.shards.leader.ShardLeader;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.plan.Load;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the replicas that the shard map assigns to this node, and deletes those that it no longer
/// assigns.
///
/// Safe for use by many threads, but only one may call [#follow].
final class ReplicaManager implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ReplicaManager.class.getName());
  private static final Pattern NAME = Pattern.compile("shard-\\d+-(\\d{1,18})");

  /// Writes are throttled when free disk space falls below this size, or when less than a tenth of
  /// the node's capacity is left.
  private static final long RESERVE_BYTES = 1L << 30;

  private final NodeOptions options;
  private final NodeContext node;
  private final Seldom seldom = new Seldom();

  /// The running replicas by volume name.
  private final Map<String, RunningReplica> running = new ConcurrentHashMap<>();

  ReplicaManager(NodeContext node) {
    this.options = node.options();
    this.node = node;
  }

  /// Starts, stops and deletes replicas to match a shard map.
  ///
  /// @param map the complete map, which must already be saved to disk
  /// @return whether all assigned replicas are running
  boolean follow(MapUpdate map) throws IOException {
    Map<String, Map.Entry<Shard, Copy>> wanted = new TreeMap<>();
    boolean all = true;
    for (Shard shard : map.shards()) {
      for (Copy copy : shard.copies()) {
        if (copy.node().equals(options.self().name())) {
          wanted.put(volumeName(shard, copy), Map.entry(shard, copy));
        }
      }
    }
    for (String name : options.volumes().names()) {
      Matcher parts = NAME.matcher(name);
      // Replica numbers are never reused. If the map has issued this number and does not list the
      // replica, the replica was removed.
      if (!wanted.containsKey(name)
          && parts.matches()
          && Long.parseLong(parts.group(1)) <= map.header().lastNumber()) {
        Optional.ofNullable(running.remove(name)).ifPresent(RunningReplica::close);
        options.volumes().delete(name);
      }
    }
    for (Map.Entry<String, Map.Entry<Shard, Copy>> each : wanted.entrySet()) {
      all &=
          running.containsKey(each.getKey())
              || start(each.getKey(), each.getValue().getKey(), each.getValue().getValue());
    }
    return all;
  }

  static String volumeName(Shard shard, Copy copy) {
    return "shard-" + shard.id() + "-" + copy.number();
  }

  private boolean start(String name, Shard shard, Copy copy) {
    if (shard.stage() == Shard.Stage.NEW && copy.role() != Copy.Role.VOTING) {
      return true;
    }
    try {
      running.put(
          name, new RunningReplica(shard, copy, options.volumes().open(name, shard.tier()), node));
      return true;
    } catch (IOException | ProblemException e) {
      seldom.say(
          name,
          more ->
              LOG.log(
                  System.Logger.Level.ERROR,
                  "cannot start replica " + name + ": " + e.getMessage() + more));
      return false;
    }
  }

  /// Returns whether this node's voting replicas of a shard run and have every change up to a time.
  boolean hasCaughtUp(Shard shard, long since) {
    return shard.copies().stream()
        .filter(
            copy -> copy.node().equals(options.self().name()) && copy.role() == Copy.Role.VOTING)
        .allMatch(
            copy -> {
              RunningReplica replica = running.get(volumeName(shard, copy));
              return replica != null && replica.hasCaughtUp(since);
            });
  }

  int size() {
    return running.size();
  }

  /// Returns the leader of a shard, or null if this node does not lead the shard.
  @Nullable Leader leader(int shard) {
    for (RunningReplica copy : running.values()) {
      if (copy.shard() == shard && copy.leader() != null) {
        return copy.leader();
      }
    }
    return null;
  }

  /// Asks the leader of a shard, if it is on this node, to hand over to the replica on another.
  void transferLeadership(int shard, String successor) {
    if (leader(shard) instanceof ShardLeader leader) {
      leader.preferLeader(successor);
    }
  }

  /// Returns the estimated number of active users of each shard that this node leads.
  Map<Integer, Long> activeUsers() {
    return node.host().tally().activeUsers.byShard();
  }

  /// Returns the load of each shard that this node leads.
  List<Load> loads() {
    return running.values().stream()
        .flatMap(
            copy ->
                Stream.ofNullable(
                    copy.leader() instanceof ShardLeader leader ? leader.load() : null))
        .toList();
  }

  /// Returns the number of responsive voters in each Raft group that this node leads.
  Map<Integer, Integer> voters() {
    return running.values().stream()
        .filter(copy -> copy.leader() != null)
        .collect(Collectors.toMap(RunningReplica::shard, RunningReplica::voters, Math::max));
  }

  /// Returns the total size of the files of all replicas.
  long bytes() {
    return running.values().stream().mapToLong(copy -> bytes(copy.directory().toFile())).sum();
  }

  private static long bytes(File file) {
    File[] inside = file.listFiles();
    return inside == null
        ? file.length()
        : Stream.of(inside).mapToLong(ReplicaManager::bytes).sum();
  }

  /// Returns the disk pressure, from 0 (enough free space) to 1 (full).
  double pressure(long bytes) {
    long capacity = options.self().capacity();
    long tenth = Math.max(1, capacity / 10);
    long usable =
        running.values().stream()
            .mapToLong(copy -> copy.directory().toFile().getUsableSpace())
            .filter(space -> space > 0)
            .min()
            .orElse(Long.MAX_VALUE);
    return Math.clamp(
        1
            - Math.min(
                (double) (capacity - bytes) / tenth,
                (double) usable / Math.min(tenth, RESERVE_BYTES)),
        0,
        1);
  }

  /// Transfers leadership of every shard that this node leads.
  void retire() {
    each(RunningReplica::retire);
  }

  private void each(Consumer<RunningReplica> action) {
    running.values().stream()
        .map(copy -> Thread.ofPlatform().name("copy-stop").start(() -> action.accept(copy)))
        .toList()
        .forEach(Threads::join);
  }

  @Override
  public void close() {
    each(RunningReplica::close);
    running.clear();
  }
}
