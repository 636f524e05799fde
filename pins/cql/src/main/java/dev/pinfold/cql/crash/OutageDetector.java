package dev.pinfold.cql.crash;

import com.datastax.oss.driver.api.core.metadata.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Detects from the driver's connections that a quorum of nodes was lost at about the same time.
/// The nodes need not share a partition, and need not have restarted. Thread-safe.
final class OutageDetector {
  /// Nodes that are lost further apart cannot both lose the same write.
  private static final Duration TOGETHER = Duration.ofSeconds(15);

  /// @param epoch increases whenever a recovery becomes due
  /// @param needsRecovery whether lost nodes are about to serve reads again
  /// @param since the start of the outage, or null without one
  record State(long epoch, boolean needsRecovery, @Nullable Instant since) {}

  private final LocalNodes nodes;
  private final InstantSource clock;
  private final Map<Node, Long> upSince = new HashMap<>();
  private final Map<Node, Instant> lostAt = new HashMap<>();

  /// Nothing is known about the time before the first observation.
  private volatile State state = new State(0, true, null);

  /// A summary of the connection states that [#state] reflects.
  private volatile long fingerprint;

  OutageDetector(LocalNodes nodes, InstantSource clock) {
    this.nodes = nodes;
    this.clock = clock;
  }

  /// Returns the current state. It is cheap enough to be called for every statement.
  State observe() {
    long current = 0;
    for (Node node : nodes.session().getMetadata().getNodes().values()) {
      current += node.getUpSinceMillis();
    }
    if (current != fingerprint) {
      update(current);
    }
    return state;
  }

  private synchronized void update(long current) {
    Instant now = clock.instant();
    List<Node> local = nodes.all();
    upSince.keySet().retainAll(local);
    lostAt.values().removeIf(time -> time.plus(TOGETHER).isBefore(now));
    boolean returned = false;
    for (Node node : local) {
      long up = node.getUpSinceMillis();
      Long before = upSince.put(node, up);
      if (before != null && before != up) {
        returned |= up >= 0;
        if (before >= 0) {
          lostAt.put(node, now);
        }
      }
    }
    long lost = local.stream().filter(node -> isDown(node) || lostAt.containsKey(node)).count();
    Instant since = state.since() == null && lost >= nodes.quorum() ? now : state.since();
    // The driver can use a new connection just before it reports the node as up.
    boolean due = since != null && (returned || local.stream().allMatch(OutageDetector::isDown));
    state = new State(state.epoch() + (due ? 1 : 0), due || state.needsRecovery(), since);
    fingerprint = current;
  }

  /// Records a successful recovery, unless another one has become due since it started.
  synchronized void recovered(long epoch) {
    if (observe().epoch() == epoch) {
      long down = nodes.all().stream().filter(OutageDetector::isDown).count();
      state = new State(epoch, false, down >= nodes.quorum() ? state.since() : null);
    }
  }

  private static boolean isDown(Node node) {
    return node.getUpSinceMillis() < 0;
  }
}
