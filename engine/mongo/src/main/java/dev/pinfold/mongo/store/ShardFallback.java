package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ShardIsolation;
import java.time.Duration;

/// Chooses between the shards and the shard directory for a read on which all requests depend.
/// After a failure it prefers the directory, so that requests do not wait for the shards again.
///
/// Safe for use by many threads.
final class ShardFallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// The database that the reads must use. It gives up quickly.
  final Database database;

  private final ShardIsolation isolation;
  private volatile boolean failed;

  ShardFallback(ShardIsolation isolation) {
    this.isolation = isolation;
    this.database = isolation.withShortTimeout();
  }

  /// Runs the two reads in turn until one succeeds.
  ///
  /// @throws ProblemException `shard_unavailable`
  void read(Runnable fromShards, Runnable fromDirectory) {
    long start = System.nanoTime();
    for (boolean direct = !failed && !isolation.hasLeaderlessShard(); ; direct = !direct) {
      try {
        (direct ? fromShards : fromDirectory).run();
        failed = !direct;
        return;
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.SHARD_UNAVAILABLE)
            || (direct && System.nanoTime() - start > TIMEOUT.toNanos())) {
          throw e;
        }
      }
      Operation.check();
    }
  }

  /// Runs a background read from the shards, and prefers them again if it succeeds.
  void probe(Runnable fromShards) {
    try {
      fromShards.run();
      failed = false;
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.SHARD_UNAVAILABLE)) {
        failed = true;
      }
      throw e;
    }
  }
}
