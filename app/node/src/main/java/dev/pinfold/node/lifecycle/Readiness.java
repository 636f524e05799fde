package dev.pinfold.node.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the reasons why this node should not receive requests.
/// Readiness differs from liveness: a node that is not ready may recover without a restart.
/// Thread-safe.
public final class Readiness {

  @GuardedBy("this")
  private final Map<String, Supplier<@Nullable String>> checks = new LinkedHashMap<>();

  private volatile Supplier<@Nullable String> shards = () -> null;

  /// Registers the check of the shard replicas, which applies only if a probe asks for it.
  /// @param reason returns null if a rolling restart may continue; may block
  public void checkShards(Supplier<@Nullable String> reason) {
    shards = reason;
  }

  /// Returns why a rolling restart must wait for this node's shard replicas, or null.
  public @Nullable String shardsReason() {
    return shards.get();
  }

  /// Marks the subject as not ready until it is cleared.
  public synchronized void hold(String subject, String reason) {
    checks.put(subject, () -> reason);
  }

  /// Marks the subject as ready.
  public synchronized void clear(String subject) {
    checks.remove(subject);
  }

  /// Registers a check that runs on every readiness query.
  /// @param reason returns null while the subject is ready; must not block
  public synchronized void check(String subject, Supplier<@Nullable String> reason) {
    checks.put(subject, reason);
  }

  /// Returns the reason for each subject that is not ready. Empty if the node is ready.
  public synchronized Map<String, String> reasons() {
    Map<String, String> reasons = new LinkedHashMap<>();
    checks.forEach(
        (subject, check) -> {
          String reason = check.get();
          if (reason != null) {
            reasons.put(subject, reason);
          }
        });
    return reasons;
  }
}
