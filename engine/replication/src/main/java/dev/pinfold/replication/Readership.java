package dev.pinfold.replication;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The tenure in which a member's database can be read: as long as it is in the group, whoever
/// leads.
public final class Readership extends Tenure {

  static final Duration PATIENCE = Duration.ofSeconds(1);

  private static final Duration LOOK = Duration.ofMillis(1);

  private final Replica replica;
  private final LongSupplier leadersEnd;

  /// The last moment of which it has everything; null if there was none yet.
  private volatile @Nullable Long fresh;

  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);

  /// @param leadersEnd asks the leader for the number of its last entry
  Readership(Replica replica, Path scratch, LongSupplier leadersEnd) {
    super(scratch);
    this.replica = replica;
    this.leadersEnd = leadersEnd;
  }

  @Override
  public Database database() {
    return replica.reader();
  }

  /// How old the oldest change may be that it lacks; null if it has not been up to date yet.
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

  /// Begins to catch up with the leader, unless that is under way.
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
      if (hasEnded() || System.nanoTime() - start > PATIENCE.toNanos()) {
        throw Troubles.unavailable("member_stale", "this member is behind its leader");
      }
      LockSupport.parkNanos(LOOK.toNanos());
    }
    fresh = start;
  }
}
