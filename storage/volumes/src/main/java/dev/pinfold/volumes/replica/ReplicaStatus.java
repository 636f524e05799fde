package dev.pinfold.volumes.replica;

import dev.pinfold.base.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The replication status of one shard on one replica.
///
/// @param replica the replica name
/// @param shard the shard name
/// @param asOf the replica has all commits up to this time; null if it has none yet
/// @param last its newest snapshot, or null
/// @param isSending whether a stream is in flight
/// @param remaining the unsent bytes of that stream, or 0
/// @param bytes the bytes sent since startup
/// @param streams the streams sent since startup
/// @param failures the number of consecutive failures
/// @param problem why the last attempt failed, or null if it succeeded
public record ReplicaStatus(
    String replica,
    String shard,
    @Nullable Instant asOf,
    @Nullable String last,
    boolean isSending,
    long remaining,
    long bytes,
    long streams,
    int failures,
    @Nullable Problem problem) {

  static ReplicaStatus none(String replica, String shard) {
    return new ReplicaStatus(replica, shard, null, null, false, 0, 0, 0, 0, null);
  }

  /// How much would be lost now; empty if the replica has nothing yet, which is all.
  public Optional<Duration> lag(Instant now) {
    return asOf == null ? Optional.empty() : Optional.of(Duration.between(asOf, now));
  }

  ReplicaStatus sending(long left) {
    return new ReplicaStatus(
        replica, shard, asOf, last, true, left, bytes, streams, failures, problem);
  }

  ReplicaStatus done(@Nullable Instant now, Outcome outcome) {
    return new ReplicaStatus(
        replica,
        shard,
        now == null ? asOf : now,
        outcome.last() == null ? last : outcome.last().name().name(),
        false,
        0,
        bytes + outcome.bytes(),
        streams + outcome.streams(),
        0,
        null);
  }

  ReplicaStatus failed(Problem why) {
    return new ReplicaStatus(
        replica, shard, asOf, last, false, remaining, bytes, streams, failures + 1, why);
  }
}
