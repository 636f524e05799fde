package dev.pinfold.shards;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.shards.leader.Host;
import dev.pinfold.shards.leader.Leader;
import dev.pinfold.shards.leader.ShardLeader;
import dev.pinfold.shards.map.Amendment;
import dev.pinfold.shards.map.Copy;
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

/// Runs the copies that a node's map gives it, and deletes those that it has taken away.
///
/// Safe for use by many threads; one calls [#follow].
final class Copies implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Copies.class.getName());
  private static final Pattern NAME = Pattern.compile("shard-\\d+-(\\d{1,18})");

  /// Writers are slowed within so much of the end of a disk, or within a tenth of the capacity.
  private static final long RESERVE_BYTES = 1L << 30;

  private final NodeOptions options;
  private final Host host;
  private final Seldom seldom = new Seldom();

  /// By the names of their volumes.
  private final Map<String, RunningCopy> running = new ConcurrentHashMap<>();

  Copies(NodeOptions options, Host host) {
    this.options = options;
    this.host = host;
  }

  /// Starts, stops and deletes copies.
  ///
  /// @param map as it is on the disk
  /// @return whether all run that should
  boolean follow(Amendment map) throws IOException {
    Map<String, Map.Entry<Shard, Copy>> wanted = new TreeMap<>();
    boolean all = true;
    for (Shard shard : map.shards()) {
      for (Copy copy : shard.copies()) {
        if (copy.node().equals(options.self().name())) {
          wanted.put("shard-" + shard.id() + "-" + copy.number(), Map.entry(shard, copy));
        }
      }
    }
    for (String name : options.volumes().names()) {
      Matcher parts = NAME.matcher(name);
      // Numbers are never given again: a map that has reached one and lacks it has removed it.
      if (!wanted.containsKey(name)
          && parts.matches()
          && Long.parseLong(parts.group(1)) <= map.header().lastNumber()) {
        Optional.ofNullable(running.remove(name)).ifPresent(RunningCopy::close);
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

  private boolean start(String name, Shard shard, Copy copy) {
    if (shard.stage() == Shard.Stage.NEW && copy.role() != Copy.Role.VOTING) {
      return true;
    }
    try {
      running.put(
          name,
          new RunningCopy(shard, copy, options.volumes().open(name, shard.tier()), options, host));
      return true;
    } catch (IOException | ProblemException e) {
      seldom.say(
          name,
          more ->
              LOG.log(
                  System.Logger.Level.ERROR,
                  "the copy " + name + " cannot start: " + e.getMessage() + more));
      return false;
    }
  }

  int size() {
    return running.size();
  }

  /// That of a shard; null unless it is here.
  @Nullable Leader leader(int shard) {
    for (RunningCopy copy : running.values()) {
      if (copy.shard() == shard && copy.leader() != null) {
        return copy.leader();
      }
    }
    return null;
  }

  /// Of the shards that are led here.
  List<Load> loads() {
    return running.values().stream()
        .flatMap(
            copy ->
                Stream.ofNullable(
                    copy.leader() instanceof ShardLeader leader ? leader.load() : null))
        .toList();
  }

  /// For each group that is led here, how many of its copies answer and have their votes.
  Map<Integer, Integer> voters() {
    return running.values().stream()
        .filter(copy -> copy.leader() != null)
        .collect(Collectors.toMap(RunningCopy::shard, RunningCopy::voters, Math::max));
  }

  /// What the files of all copies take.
  long bytes() {
    return running.values().stream().mapToLong(copy -> bytes(copy.directory().toFile())).sum();
  }

  private static long bytes(File file) {
    File[] inside = file.listFiles();
    return inside == null ? file.length() : Stream.of(inside).mapToLong(Copies::bytes).sum();
  }

  /// From 0 while there is room to 1 when there is none.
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

  /// Hands all leads on.
  void retire() {
    each(RunningCopy::retire);
  }

  private void each(Consumer<RunningCopy> action) {
    running.values().stream()
        .map(copy -> Thread.ofPlatform().name("copy-stop").start(() -> action.accept(copy)))
        .toList()
        .forEach(Threads::join);
  }

  @Override
  public void close() {
    each(RunningCopy::close);
    running.clear();
  }
}
