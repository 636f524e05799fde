package dev.pinfold.replication;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The main thread of a member. It enters the Raft group, leaves it on any failure, repairs the
/// failure, and enters again.
final class Supervisor implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Supervisor.class.getName());
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /// The free disk space required for the Raft log, in addition to that for flushing memtables.
  private static final long ROOM = 16 << 20;

  /// The error codes, other than corruption, that a checkpoint repairs.
  private static final Set<String> REPAIRED_BY_CHECKPOINT =
      Set.of(
          ErrorCodes.MEMBER_BEHIND,
          ErrorCodes.JOURNAL_OUT_OF_ORDER,
          ErrorCodes.JOURNAL_MISSING,
          ErrorCodes.MEMBER_DIFFERS);

  /// The state of a member that is outside the Raft group, and the reason.
  record Absence(Report.State state, String reason) {}

  private final Context context;
  private final Tenant tenant;
  private final String logPrefix;
  private final Joining joining;
  private final Seldom seldom = new Seldom();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("member").unstarted(Threads.restarting(this::run));
  private volatile boolean closing;
  private volatile @Nullable Session session;
  private volatile Absence absence = new Absence(Report.State.JOINING, "it is starting");

  /// The failure that made the member leave the group, until it is repaired.
  private @Nullable Problem trouble;

  /// @param group the name of the Raft group in log messages, or empty
  Supervisor(Context context, Tenant tenant, String group) {
    this.logPrefix = group.isEmpty() ? "" : group + ": ";
    this.context = context;
    this.tenant = tenant;
    this.joining =
        new Joining(
            context,
            tenant,
            new AtomicLong(),
            from -> tell(Report.State.COPYING, "it is receiving a checkpoint from " + from));
  }

  void start() {
    thread.start();
  }

  @Nullable Session session() {
    return session;
  }

  Absence absence() {
    return absence;
  }

  long checkpointBytes() {
    return joining.received().get();
  }

  private void run() {
    int doublings = 0;
    while (!closing) {
      long start = System.nanoTime();
      try {
        repair();
        attend();
      } catch (IOException | RuntimeException e) {
        if (!closing) {
          boolean waits = tell(ReplicationErrors.of(e)) != Report.State.OUT;
          boolean lasted = System.nanoTime() - start > PAUSE_MAX.toNanos();
          doublings = waits || lasted ? 0 : doublings + 1;
          LockSupport.parkNanos(Backoff.delay(PAUSE_MIN, PAUSE_MAX, doublings).toNanos());
        }
      }
    }
  }

  private void repair() throws IOException {
    MemberDirectory home = context.home();
    home.clearScratch();
    if (home.membership() == null) {
      joining.enter();
    } else if (trouble != null) {
      repair(trouble);
    }
    trouble = null;
    context.guard().verifyMayEnter();
  }

  private void repair(Problem problem) throws IOException {
    MemberOptions options = context.options();
    if (problem.code().equals(ErrorCodes.MEMBER_LOG_DAMAGED)
        || problem.code().equals(ErrorCodes.MEMBER_REMOVED)) {
      joining.rejoin(problem);
    } else if (problem.kind() == Problem.Kind.CORRUPT
        || REPAIRED_BY_CHECKPOINT.contains(problem.code())) {
      joining.replace(problem);
    } else if (problem.code().equals(ErrorCodes.DISK_FULL)) {
      long room = ROOM + 2 * options.engine().engine().store().writeBufferBytes();
      if (options.directory().toFile().getUsableSpace() < room) {
        throw ReplicationErrors.unavailable(
            ErrorCodes.DISK_FULL,
            "the disk is full; the member rejoins when " + (room >> 20) + " MiB are free");
      }
    }
  }

  /// Participates in the Raft group until a failure or shutdown.
  private void attend() {
    try (Replica replica = open()) {
      context
          .guard()
          .verifyUnopposed(
              replica.reader().identity(),
              Set.copyOf(
                  Objects.requireNonNull(context.home().membership()).position().voters().values()),
              false);
      try (Session begun = new Session(context, replica, tenant)) {
        attend(begun);
      }
    } catch (IOException | RuntimeException e) {
      ProblemException failure = ReplicationErrors.of(e);
      trouble = failure.problem();
      throw failure;
    }
  }

  private void attend(Session begun) throws IOException {
    session = begun;
    try {
      Member.Leader known = null;
      while (!closing) {
        begun.step();
        Member.Leader leader = begun.leader();
        if (!Objects.equals(leader, known)) {
          known = leader;
          LOG.log(
              System.Logger.Level.INFO,
              logPrefix
                  + (leader == null
                      ? "no leader is known"
                      : "member " + leader.name() + " is the leader in term " + leader.term()));
        }
        begun.awaitNextStep();
      }
      absence = new Absence(Report.State.OUT, "it is stopping");
      begun.save();
    } catch (IOException | RuntimeException e) {
      // Report immediately, because closing blocks for as long as a disk hangs.
      tell(ReplicationErrors.of(e));
      throw e;
    } finally {
      session = null;
    }
  }

  /// Opens the database. Fails if it is older than the position that this member had applied.
  private Replica open() throws IOException {
    MemberDirectory home = context.home();
    MemberOptions options = context.options();
    MemberDirectory.Membership self = Objects.requireNonNull(home.membership());
    self.position().charter().verifyReadable(context.format());
    home.log().prepare(self.position(), self.foreign());
    if (home.differs() || home.holds() == Report.Holds.NOTHING) {
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_DIFFERS,
          "the member's database is missing or differs from the majority's");
    }
    if (home.holds() == Report.Holds.DATABASE && self.position().index() >= 0) {
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_HAS_DATA,
          options.database()
              + " contains a database that replaced this member's own: move it elsewhere");
    }
    Replica replica = new Replica(options.database(), options.engine(), options.journalBytes());
    if (replica.last().number() < self.position().entry()) {
      replica.close();
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_DIFFERS,
          "the member's database is older than its last applied log position");
    }
    return replica;
  }

  private Report.State tell(ProblemException failure) {
    Problem problem = failure.problem();
    if (problem.kind() == Problem.Kind.INTERNAL) {
      seldom.say(
          problem.code(),
          more ->
              LOG.log(
                  System.Logger.Level.ERROR,
                  "internal error in the cluster member" + more,
                  failure));
    }
    Report.State state =
        switch (problem.code()) {
          case ErrorCodes.MEMBER_WAITS -> Report.State.JOINING;
          case ErrorCodes.MEMBER_REMOVED -> Report.State.REMOVED;
          default -> Report.State.OUT;
        };
    tell(state, problem.message());
    return state;
  }

  private void tell(Report.State state, String reason) {
    absence = new Absence(state, reason);
    if (state == Report.State.REMOVED && tenant.keepsMembers()) {
      return;
    }
    seldom.say(
        reason,
        _ ->
            LOG.log(
                state == Report.State.OUT ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
                logPrefix
                    + "member "
                    + context.options().name()
                    + " is "
                    + state.word()
                    + ": "
                    + reason));
  }

  /// Signals the thread to stop, without waiting.
  void stop() {
    closing = true;
    LockSupport.unpark(thread);
  }

  @Override
  public void close() {
    Threads.join(thread);
  }
}
