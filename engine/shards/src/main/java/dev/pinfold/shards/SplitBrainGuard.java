package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.ForeignCallers;
import dev.pinfold.replication.link.Link;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a node that has lost its disk from serving as a second cluster. Each node regularly calls
/// a few others. An empty node joins the cluster of such a caller, and a node that is already in
/// another cluster is fenced. After a quorum-loss recovery, the old cluster's nodes are fenced.
///
/// Safe for use by many threads, but only one may call [#step].
final class SplitBrainGuard {
  private static final System.Logger LOG = System.getLogger(SplitBrainGuard.class.getName());

  /// The number of nodes that each node calls: those that follow it in the order of names.
  private static final int CALLED = 4;

  private final NodeOptions options;
  private final ShardMap map;
  private final Connections connections;
  private final ForeignCallers callers = new ForeignCallers();
  private final Set<String> calling = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Problem fence;
  private volatile long answered = System.nanoTime();

  SplitBrainGuard(NodeOptions options, ShardMap map, Connections connections) {
    this.options = options;
    this.map = map;
    this.connections = connections;
  }

  private Path file() {
    return options.directory().resolve("fenced");
  }

  /// Restores the fence of an earlier run.
  void load() throws IOException {
    if (Files.exists(file())) {
      fence = problem(Files.readString(file()));
    }
  }

  /// Returns why this node must not serve, or null if it may.
  @Nullable Problem fence() {
    return fence;
  }

  /// Returns the time since another node last responded to a call.
  Duration silence() {
    return Duration.ofNanos(System.nanoTime() - answered);
  }

  /// Records the caller of an incoming link.
  void called(Link link) {
    callers.note(link);
  }

  /// Fetches the shard maps of the callers from other clusters that list this node's address,
  /// or that a recovery has split from this cluster.
  Discovery claimants() {
    Discovery found = Discovery.of(callers.addresses(), connections);
    String self = options.self().address();
    found
        .maps()
        .values()
        .removeIf(
            other ->
                other.header().cluster().equals(map.header().cluster())
                    || (!sharesOrigin(other)
                        && other.nodes().stream().map(Node::address).noneMatch(self::equals)));
    return found;
  }

  /// A recovery keeps the key of the slot hash, and raises the epoch far above the old cluster's.
  private boolean sharesOrigin(ShardMap other) {
    return other.header().key().equals(map.header().key());
  }

  /// Calls other nodes and examines the callers. Returns the delay before the next step.
  Duration step() throws IOException {
    if (map.epoch() > 0 && fence == null) {
      successors().filter(calling::add).forEach(to -> Thread.startVirtualThread(() -> call(to)));
      for (Map.Entry<String, ShardMap> other : claimants().maps().entrySet()) {
        if (sharesOrigin(other.getValue())) {
          if (other.getValue().epoch() > map.epoch()) {
            fence(other.getKey() + " belongs to a cluster that was recovered from this one");
            break;
          }
          // The call makes the old node fence itself.
          call(other.getKey());
          continue;
        }
        // A forgotten node of an old cluster has no directory, and must not stop a new cluster.
        if (map.nodes().size() == 1 || hasDirectory(other.getValue())) {
          fence(
              other.getKey()
                  + " belongs to another cluster, which counts this address among its nodes");
          break;
        }
      }
    }
    return options.tuning().bootstrapDelay().dividedBy(5);
  }

  private Stream<String> successors() {
    String self = options.self().name();
    return map.nodes().stream()
        .filter(node -> !node.name().equals(self))
        .sorted(
            Comparator.comparing((Node node) -> node.name().compareTo(self) < 0)
                .thenComparing(Node::name))
        .limit(CALLED)
        .map(Node::address);
  }

  private void call(String address) {
    try {
      connections.announce(address, options.self().address());
      answered = System.nanoTime();
    } catch (ProblemException e) {
      LOG.log(System.Logger.Level.DEBUG, () -> address + ": " + e.problem().message());
    } finally {
      calling.remove(address);
    }
  }

  /// Returns whether the directory of another cluster has a leader.
  private boolean hasDirectory(ShardMap other) {
    return Objects.requireNonNull(other.shard(Shard.DIRECTORY)).copies().stream()
        .flatMap(copy -> Stream.ofNullable(other.node(copy.node())))
        .anyMatch(node -> leadsDirectory(node.address(), other.header().cluster()));
  }

  private boolean leadsDirectory(String address, String cluster) {
    try {
      Reply.Probed probed = connections.probe(address);
      return probed.leads()
          && probed.amendments().stream()
              .allMatch(update -> update.header().cluster().equals(cluster));
    } catch (ProblemException _) {
      return false;
    }
  }

  private void fence(String reason) throws IOException {
    Problem problem = problem(reason);
    fence = problem;
    LOG.log(System.Logger.Level.ERROR, problem.message());
    Disk.replace(file(), reason.getBytes(UTF_8));
  }

  private Problem problem(String reason) {
    return Problem.of(
        Problem.Kind.CONFLICT,
        ErrorCodes.CLUSTERS_CONFLICT,
        "this node has stopped serving to prevent a split brain: "
            + reason
            + ". To join that cluster, move this node's data aside and restart it empty. To keep"
            + " this node's data instead, stop the other cluster, delete "
            + file()
            + " and restart this node");
  }
}
