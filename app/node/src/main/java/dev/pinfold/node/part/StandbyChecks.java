package dev.pinfold.node.part;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.node.config.NodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [Part#check] periodically on a cluster member, so that a missing key or certificate is
/// reported before the member becomes the leader and needs it.
///
/// Thread-safe.
public final class StandbyChecks implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(StandbyChecks.class);
  private static final Duration EVERY = Duration.ofSeconds(30);
  private static final Duration WHILE_FAILING = Duration.ofSeconds(5);

  private final NodeConfig config;
  private final List<Part> parts;
  private final PeriodicTask task = new PeriodicTask("part-checks", this::run, EVERY);
  private volatile String warning = "";

  public StandbyChecks(NodeConfig config, List<Part> parts) {
    this.config = config;
    this.parts = parts;
  }

  public void start() {
    task.start();
  }

  private Duration run() {
    List<String> failures = new ArrayList<>();
    for (Part part : parts) {
      try {
        part.check(config);
      } catch (RuntimeException e) {
        failures.add(TaskStatus.reason(e));
      }
    }
    String found = String.join("; ", failures);
    if (!found.isEmpty() && !found.equals(warning) && !task.isStopped()) {
      LOG.warn("an optional part cannot run on this member: {}", found);
    }
    warning = found;
    return found.isEmpty() ? EVERY : WHILE_FAILING;
  }

  /// Returns the failures of the last run, or an empty string.
  public String warning() {
    return warning;
  }

  /// Stops the checks without waiting for a running one, which uses nothing of the server's.
  @Override
  public void close() {
    task.cancel();
  }
}
