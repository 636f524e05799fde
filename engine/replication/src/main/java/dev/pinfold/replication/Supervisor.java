package dev.pinfold.replication;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.log.LogFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread of a member: brings it into the group, takes it out when something is wrong with it,
/// mends that, and brings it back.
final class Supervisor implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Supervisor.class.getName());
  private static final Duration STEP = Duration.ofMillis(20);
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /// Room for the log, beside that for the tables in memory.
  private static final long ROOM = 16 << 20;

  /// Of what a checkpoint cures a member, beside damage.
  private static final Set<String> CURED =
      Set.of("member_behind", "journal_out_of_order", "journal_missing", Troubles.DIFFERS);

  /// What a member does outside the group, and why.
  record Absence(Report.State state, String reason) {}

  private final Context context;
  private final Tenant tenant;
  private final Joining joining;
  private final Seldom seldom = new Seldom();
  private final Thread thread = Thread.ofPlatform().daemon().name("member").unstarted(this::run);
  private volatile boolean closing;
  private volatile @Nullable Session session;
  private volatile Absence absence = new Absence(Report.State.JOINING, "it is starting");

  /// Ends listening without Raft; null while it does not.
  private @Nullable Runnable deafen;

  /// Why it has left the group, until that is mended.
  private @Nullable Problem trouble;

  Supervisor(Context context, Tenant tenant) {
    this.context = context;
    this.tenant = tenant;
    this.joining =
        new Joining(
            context,
            new AtomicLong(),
            from -> tell(Report.State.COPYING, "it takes a checkpoint from " + from));
  }

  void start() {
    listen(true);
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
    long pause = PAUSE_MIN.toNanos();
    while (!closing) {
      long start = System.nanoTime();
      try {
        listen(true);
        mend();
        attend();
      } catch (IOException | RuntimeException e) {
        if (!closing) {
          boolean waits = tell(Troubles.of(e)) != Report.State.OUT;
          boolean lasted = System.nanoTime() - start > PAUSE_MAX.toNanos();
          pause = waits || lasted ? PAUSE_MIN.toNanos() : Math.min(2 * pause, PAUSE_MAX.toNanos());
          LockSupport.parkNanos(pause);
        }
      }
    }
    listen(false);
  }

  private void listen(boolean wanted) {
    if (wanted && deafen == null) {
      deafen = context.links().listen();
    } else if (!wanted && deafen != null) {
      deafen.run();
      deafen = null;
    }
  }

  private void mend() throws IOException {
    Home home = context.home();
    home.clearScratch();
    if (home.membership() == null) {
      joining.enter();
    } else if (trouble != null) {
      mend(trouble);
    }
    trouble = null;
  }

  private void mend(Problem problem) throws IOException {
    MemberOptions options = context.options();
    if (problem.code().equals(LogFiles.DAMAGED) || problem.code().equals(Troubles.REMOVED)) {
      joining.rejoin(problem);
    } else if (problem.kind() == Problem.Kind.CORRUPT || CURED.contains(problem.code())) {
      joining.replace(problem);
    } else if (problem.code().equals(Troubles.FULL)) {
      long room = ROOM + 2 * options.engine().engine().store().writeBufferBytes();
      if (options.directory().toFile().getUsableSpace() < room) {
        throw Troubles.unavailable(
            Troubles.FULL,
            "its disk is full; it comes back by itself when " + (room >> 20) + " MiB are free");
      }
    }
  }

  /// Is in the group for as long as it can.
  private void attend() {
    try (Replica replica = open()) {
      listen(false);
      try (Session begun = new Session(context, replica, tenant)) {
        attend(begun);
      }
    } catch (IOException | RuntimeException e) {
      ProblemException failure = Troubles.of(e);
      trouble = failure.problem();
      listen(true);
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
              leader == null
                  ? "no member is known to lead"
                  : "member " + leader.name() + " leads in term " + leader.term());
        }
        LockSupport.parkNanos(STEP.toNanos());
      }
      absence = new Absence(Report.State.OUT, "it is stopping");
      begun.save();
    } catch (IOException | RuntimeException e) {
      // At once: closing takes as long as a disk hangs.
      tell(Troubles.of(e));
      throw e;
    } finally {
      session = null;
    }
  }

  /// Opens the database, unless it has less than this member had applied.
  private Replica open() throws IOException {
    Home home = context.home();
    MemberOptions options = context.options();
    Home.Membership self = Objects.requireNonNull(home.membership());
    self.position().charter().verifyReadable(context.format());
    home.log().prepare(self.position(), self.foreign());
    if (home.differs() || home.holds() == Report.Holds.NOTHING) {
      throw Troubles.conflict(
          Troubles.DIFFERS, "its database is gone, or differs from that of the majority");
    }
    if (home.holds() == Report.Holds.DATABASE && self.position().index() >= 0) {
      throw Troubles.conflict(
          "member_has_data",
          options.database()
              + " has a database that was put in the place of this member's: move it away");
    }
    Replica replica = new Replica(options.database(), options.engine(), options.journalBytes());
    if (replica.last().number() < self.position().entry()) {
      replica.close();
      throw Troubles.conflict(Troubles.DIFFERS, "its database is older than what it had applied");
    }
    return replica;
  }

  private Report.State tell(ProblemException failure) {
    Problem problem = failure.problem();
    if (problem.kind() == Problem.Kind.INTERNAL) {
      seldom.say(
          problem.code(),
          more -> LOG.log(System.Logger.Level.ERROR, "the member has failed" + more, failure));
    }
    Report.State state =
        switch (problem.code()) {
          case Troubles.WAITS -> Report.State.JOINING;
          case Troubles.REMOVED -> Report.State.REMOVED;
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
                "member " + context.options().name() + " is " + state.word() + ": " + reason));
  }

  /// Begins to end.
  void stop() {
    closing = true;
    LockSupport.unpark(thread);
  }

  @Override
  public void close() {
    Threads.join(thread);
  }
}
