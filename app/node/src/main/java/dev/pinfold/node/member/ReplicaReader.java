package dev.pinfold.node.member;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.node.documents.PinReader;
import dev.pinfold.pins.service.Services;
import dev.pinfold.replication.Readership;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the member's own replica of the pin store, whichever member is the leader.
/// Thread-safe.
public final class ReplicaReader implements PinReader {

  /// How long a read waits for a failover, and how stale the replica may be.
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(50);

  private record Open(Readership role, Services services) {}

  private volatile @Nullable Open open;

  /// Uses the store of a new reader role from now on.
  public void begin(Readership role, Services services) {
    open = new Open(role, services);
  }

  /// Runs a lookup at once, however stale the replica is. Returns null while it is not open.
  public <T> @Nullable T peek(Function<Services, @Nullable T> lookup) {
    Open now = open;
    if (now == null || !now.role().enter()) {
      return null;
    }
    try {
      return lookup.apply(now.services());
    } finally {
      now.role().leave();
    }
  }

  @Override
  public <T extends @Nullable Object> T read(Function<Services, T> lookup) {
    Open now = await(role -> isRecent(role) && role.enter());
    try {
      return lookup.apply(now.services());
    } finally {
      now.role().leave();
    }
  }

  private static boolean isRecent(Readership role) {
    Duration staleness = role.staleness();
    return staleness != null && staleness.compareTo(LIMIT) <= 0;
  }

  @Override
  public void catchUp() {
    long since = System.nanoTime();
    await(role -> !role.hasEnded() && role.isCurrent(since));
  }

  private Open await(Predicate<Readership> condition) {
    long start = System.nanoTime();
    while (true) {
      Open now = open;
      if (now != null && condition.test(now.role())) {
        return now;
      }
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.NO_LEADER,
                "this member cannot read the pins and tokens, because it has no contact with a"
                    + " leader: see `pinfold cluster status`"));
      }
      Operation.check();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }
}
