package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A member's reader role. The database can be read for as long as the member is in the Raft group,
/// regardless of which member leads.
public final class Readership extends Tenure {

  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Duration LOOK = Duration.ofMillis(1);

  private final Replica replica;
  private final LongSupplier leadersEnd;

  /// The latest time up to which this member has all changes, or null if it has never caught up.
  private volatile @Nullable Long fresh;

  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);

  /// @param leadersEnd asks the leader for the number of its last journal entry
  Readership(Replica replica, Path scratch, LongSupplier leadersEnd) {
    super(scratch);
    this.replica = replica;
    this.leadersEnd = leadersEnd;
  }

  @Override
  public Database database() {
    return replica.reader();
  }

  /// Returns the maximum age of a change that this member may be missing, or null if it has never
  /// caught up.
  public @Nullable Duration staleness() {
    Long last = fresh;
    return last == null ? null : Duration.ofNanos(System.nanoTime() - last);
  }

  @Override
  public boolean isCurrent(long since) {
    for (Long last = fresh; last == null || last - since < 0; last = fresh) {
      if (refresh().handle((_, failure) -> failure != null).join()) {
        return false;
      }
    }
    return true;
  }

  /// Starts catching up with the leader, unless that is already in progress.
  synchronized CompletableFuture<?> refresh() {
    if (round.isDone()) {
      round = CompletableFuture.runAsync(this::catchUp, Thread::startVirtualThread);
    }
    return round;
  }

  private void catchUp() {
    long start = System.nanoTime();
    long end = leadersEnd.getAsLong();
    while (replica.last().number() < end) {
      if (hasEnded() || System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw ReplicationErrors.unavailable(
            ErrorCodes.MEMBER_STALE, "this member is lagging behind the leader");
      }
      LockSupport.parkNanos(LOOK.toNanos());
    }
    fresh = start;
  }
}
