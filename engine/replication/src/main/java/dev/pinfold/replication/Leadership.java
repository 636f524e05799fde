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

/// The tenure of a leader. Its locks, schemas and counters in memory end with it: at the first
/// proposal that fails, or with its term.
public final class Leadership extends Tenure {

  /// For so long nothing that it proposes may reach its own disk.
  private static final int UNSYNCED_SECONDS_MAX = 5;

  /// For so long nothing may be applied: a database holds writes up while it compacts, as it does
  /// on the others.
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

  Leadership(Group group, Replica replica, Home home, Dialer dialer) {
    super(home.scratch());
    this.group = group;
    this.replica = replica;
    this.term = group.term();
    this.quorum = new Quorum(group, Objects.requireNonNull(home.membership()), term, dialer);
  }

  long id() {
    return id;
  }

  /// The term of Raft that it is in.
  public long term() {
    return term;
  }

  /// Looks, until it ends, whether its proposals get on. A leader whose disk hangs goes on sending
  /// heartbeats, so nobody else would be elected.
  void watch() {
    // Not by the clock alone: the whole process may have stood still.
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

  /// Loads the database, once the entry with which this begins is applied.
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

  /// Uses the database. What the body has read, and why it has failed, is linearizable.
  ///
  /// @throws ProblemException `not_leader`: what the body has changed may be agreed or not
  public <T extends @Nullable Object> T use(Function<Database, T> body) {
    long start = System.nanoTime();
    if (!enter()) {
      throw Troubles.notLeader();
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
      throw Troubles.notLeader();
    }
  }

  synchronized CompletableFuture<?> propose(Proposal.Kind kind, byte[] content) {
    ByteString rest = UnsafeByteOperations.unsafeWrap(content);
    for (;
        rest.size() > Proposal.CONTENT_BYTES_MAX;
        rest = rest.substring(Proposal.CONTENT_BYTES_MAX)) {
      // If it fails, so does the last part.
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
      unknown.getValue().completeExceptionally(Troubles.notLeader());
    }
  }
}
