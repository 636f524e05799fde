package dev.pinfold.replication;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Consensus;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.log.Group;
import dev.pinfold.replication.log.Proposal;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// A member's leader role, for one leader term. The role ends when a proposal fails or the Raft
/// term changes. Its in-memory locks, schemas and counters end with it.
public final class Leadership extends Tenure {

  /// The leader steps down if its proposals do not reach its own disk for this long.
  private static final int UNSYNCED_SECONDS_MAX = 5;

  /// The leader steps down if no proposal is applied for this long. The limit is generous because
  /// compaction can stall writes, on followers too.
  private static final int UNAPPLIED_SECONDS_MAX = 60;

  private final long id = new SecureRandom().nextLong();
  private final Group group;
  private final Replica replica;
  private final long term;
  private final Quorum quorum;
  private final ConcurrentSkipListMap<Long, CompletableFuture<?>> underWay =
      new ConcurrentSkipListMap<>();
  private @Nullable Database database;
  private long serial;
  private volatile long moved;
  private volatile boolean stalled;

  Leadership(Group group, Replica replica, MemberDirectory home, Dialer dialer) {
    super(home.scratch());
    this.group = group;
    this.replica = replica;
    this.term = group.term();
    this.quorum = new Quorum(group, Objects.requireNonNull(home.membership()), term, dialer);
  }

  long id() {
    return id;
  }

  /// Returns the Raft term.
  public long term() {
    return term;
  }

  /// Monitors the progress of proposals until the role ends, and steps down on a stall. A leader
  /// with a hung disk keeps sending heartbeats, so no other member would be elected.
  void watch() {
    // Count iterations rather than clock time, because the whole process may have been paused.
    long last = moved;
    int unsynced = 0;
    for (int seconds = 0; !hasEnded(); LockSupport.parkNanos(1_000_000_000)) {
      seconds = underWay.isEmpty() || moved != last ? 0 : seconds + 1;
      last = moved;
      unsynced = seconds == 0 || group.isSynced() ? 0 : unsynced + 1;
      if ((unsynced >= UNSYNCED_SECONDS_MAX || seconds >= UNAPPLIED_SECONDS_MAX)
          && group.voters().size() > 2) {
        stalled = true;
        end();
        group.stepDown();
      }
    }
  }

  boolean hasStalled() {
    return stalled;
  }

  /// Loads the database for writing. Call this after the term's first entry has been applied.
  void load(int format, int underWayMax) {
    database =
        replica.lead(
            new Consensus() {
              @Override
              public CompletableFuture<?> propose(byte[] entry) {
                return Leadership.this.propose(Proposal.Kind.ENTRY, entry);
              }

              @Override
              public int underWayMax() {
                return underWayMax;
              }

              @Override
              public int format() {
                return format;
              }
            });
  }

  @Override
  public Database database() {
    return Objects.requireNonNull(database);
  }

  /// Runs a function on the database. Its reads, and the errors that follow from them, are
  /// linearizable.
  ///
  /// @throws ProblemException `not_leader`; the function's changes may or may not have been
  ///     committed
  public <T extends @Nullable Object> T use(Function<Database, T> body) {
    long start = System.nanoTime();
    if (!enter()) {
      throw ReplicationErrors.notLeader();
    }
    try {
      return body.apply(database());
    } finally {
      leave();
      confirm(start);
    }
  }

  @Override
  public boolean isCurrent(long since) {
    return !hasEnded() && replica.readFailure() == null && quorum.await(since);
  }

  void confirm(long since) {
    if (!isCurrent(since)) {
      throw ReplicationErrors.notLeader();
    }
  }

  synchronized CompletableFuture<?> propose(Proposal.Kind kind, byte[] content) {
    ByteString rest = UnsafeByteOperations.unsafeWrap(content);
    for (;
        rest.size() > Proposal.CONTENT_BYTES_MAX;
        rest = rest.substring(Proposal.CONTENT_BYTES_MAX)) {
      // If this part fails, the last part fails too.
      CompletableFuture<?> _ =
          append(Proposal.Kind.PART, rest.substring(0, Proposal.CONTENT_BYTES_MAX));
    }
    return append(kind, rest);
  }

  private CompletableFuture<?> append(Proposal.Kind kind, ByteString content) {
    CompletableFuture<Boolean> applied = new CompletableFuture<>();
    if (underWay.isEmpty()) {
      moved = System.nanoTime();
    }
    long number = serial++;
    underWay.put(number, applied);
    if (hasEnded()) {
      end();
      return applied;
    }
    long start = System.nanoTime();
    CompletableFuture<?> _ =
        group
            .propose(new Proposal(kind, id, number, content))
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    end();
                  } else {
                    quorum.agreed(start);
                    moved = System.nanoTime();
                    CompletableFuture<?> _ = underWay.remove(number);
                    applied.complete(true);
                  }
                });
    return applied;
  }

  @Override
  void end() {
    super.end();
    quorum.close();
    for (var unknown = underWay.pollFirstEntry();
        unknown != null;
        unknown = underWay.pollFirstEntry()) {
      unknown.getValue().completeExceptionally(ReplicationErrors.notLeader());
    }
  }
}
