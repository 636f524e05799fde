package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.checkpoint.CheckpointSender;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Charter;
import dev.pinfold.replication.log.Group;
import dev.pinfold.replication.log.JournalMachine;
import dev.pinfold.replication.log.RaftSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One period of a member's participation in the Raft group. It starts when the database and log
/// are opened, and ends when either fails.
///
/// The thread that creates a session calls [#step] and [#awaitNextStep]; any thread may query the
/// session.
final class Session implements JournalMachine.Observer, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Session.class.getName());
  private static final Duration STEP = Duration.ofMillis(20);
  private static final Duration CHORES = Duration.ofMillis(250);
  private static final Duration FRESH = Duration.ofSeconds(1);

  /// A lagging member fetches a checkpoint if it receives no entry for this long.
  private static final Duration STUCK = Duration.ofSeconds(30);

  /// The same limit for a member that is not yet a voter. If leadership moves to another new member
  /// while it joins, it may receive no entry until it has a checkpoint from that leader.
  private static final Duration STUCK_JOINING = Duration.ofSeconds(10);

  private final Context context;
  private final MemberDirectory.Membership self;
  private final Replica replica;
  private final JournalMachine machine;
  private final Readership readership;
  private final RoleManager roles;
  private final Retention retention;
  private final CheckpointSender checkpoints;
  private final Comparison comparison = new Comparison();
  private final Seldom seldom = new Seldom();
  private final Group group;
  private final Thread stepping = Thread.currentThread();
  private final boolean tracksStaleness;
  private final int acceptedFormat;
  private CompletableFuture<?> errand = CompletableFuture.completedFuture(true);
  private long nextChores = System.nanoTime();
  private long lastIndex;
  private int choresStuck;

  /// Starts the Raft server.
  ///
  /// @param replica the database; the caller must close it after this session
  Session(Context context, Replica replica, Tenant tenant) throws IOException {
    MemberDirectory home = context.home();
    MemberOptions.Tuning tuning = context.options().tuning();
    this.context = context;
    this.replica = replica;
    this.tracksStaleness = !tenant.sharesProcess();
    this.acceptedFormat = Math.min(context.format(), tenant.acceptedFormat());
    this.self = Objects.requireNonNull(home.membership());
    this.machine = new JournalMachine(replica, self.position(), context.format(), this);
    this.readership = new Readership(replica, home.scratch(), this::leadersEnd);
    this.roles = new RoleManager(context, tenant, replica, readership);
    this.retention = new Retention(home, replica.reader(), machine, tuning);
    this.checkpoints =
        new CheckpointSender(replica.reader(), home.scratch(), tuning.checkpointRate());
    this.group =
        new Group(
            self.cluster(),
            self.voter(),
            context.options().address(),
            machine,
            new RaftSettings(home.raft(), tuning.election(), tuning.logBytes()),
            context.tls(),
            context.port());
  }

  @Override
  public void begins(long tenure) {
    roles.begins(tenure);
  }

  @Override
  public void compares(long moment) {
    comparison.begin(moment, replica.fingerprint());
  }

  @Override
  public void fails() {
    roles.fails();
    LockSupport.unpark(stepping);
  }

  @Override
  public void leaderChanged() {
    LockSupport.unpark(stepping);
  }

  Group group() {
    return group;
  }

  Readership readership() {
    return readership;
  }

  RoleManager.@Nullable ActiveLeader activeLeader() {
    return roles.activeLeader();
  }

  Charter charter() {
    return machine.charter();
  }

  /// Returns the leader according to Raft, or null if none is known.
  Member.@Nullable Leader leader() {
    long term = group.term();
    String voter = group.leader();
    String name = voter == null ? "" : Report.nameOf(voter);
    String address = charter().members().get(name);
    return address == null ? null : new Member.Leader(name, address, self.cluster(), term);
  }

  Report.State state() {
    if (activeLeader() != null) {
      return Report.State.LEADER;
    }
    return machine.position().voters().containsKey(self.voter())
        ? Report.State.FOLLOWER
        : Report.State.JOINING;
  }

  Report.Progress progress() {
    Comparison.Result compared = comparison.result();
    return new Report.Progress(
        replica.reader().identity(),
        group.term(),
        machine.position().index(),
        replica.last().last(),
        context.home().log().bytes(),
        machine.position().voters().keySet(),
        compared.moment(),
        compared.fingerprint());
  }

  /// Runs the periodic checks and tasks that are due.
  ///
  /// @throws ProblemException the reason why the member must leave the group
  void step() throws IOException {
    Throwable failure = machine.failure() == null ? replica.readFailure() : machine.failure();
    if (failure != null) {
      throw ReplicationErrors.of(failure);
    }
    roles.step(group, machine);
    if (System.nanoTime() - nextChores >= 0) {
      nextChores = System.nanoTime() + CHORES.toNanos();
      Report leader = context.poller().leader(self.cluster());
      verifyFit(leader);
      retention.step(group, checkpoints.isSending());
      Duration staleness = readership.staleness();
      if (tracksStaleness && (staleness == null || staleness.compareTo(FRESH) > 0)) {
        // A failure shows up as growing staleness.
        CompletableFuture<?> _ = readership.refresh();
      }
      if (errand.isDone()) {
        errand = CompletableFuture.runAsync(() -> runErrand(leader), Thread::startVirtualThread);
      }
    }
  }

  /// Waits until the next step is due, or until the thread is unparked.
  void awaitNextStep() {
    boolean settled = group.leader() != null && roles.isSettled(group);
    LockSupport.parkNanos(settled ? nextChores - System.nanoTime() : STEP.toNanos());
  }

  private void verifyFit(@Nullable Report leader) throws IOException {
    Problem failure = replica.reader().failure();
    if (failure != null) {
      throw new ProblemException(failure);
    }
    context
        .guard()
        .verifyUnopposed(
            replica.reader().identity(),
            Set.copyOf(machine.position().voters().values()),
            group.leader() != null);
    long index = machine.position().index();
    boolean behind = leader != null && leader.index() > index;
    if (leader != null && behind) {
      Joining.verifyListed(leader, context.options());
    }
    if (group.hasLostVote()) {
      throw ReplicationErrors.unavailable(
          ErrorCodes.DISK_FULL, "the member cannot store its Raft term: its disk may be full");
    }
    if (!group.isRunning()) {
      throw ReplicationErrors.unavailable(ErrorCodes.MEMBER_FAILED, "the Raft server has stopped");
    }
    if (comparison.isOutvoted(context.poller().in(self.cluster()), group.voters().size())) {
      context.home().differs(true);
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_DIFFERS, "the member's database differs from the majority's");
    }
    // Elections and failed admissions only interrupt the count: neither shows any progress.
    if (index != lastIndex || (leader != null && !behind)) {
      choresStuck = 0;
    } else if (behind && group.leader() != null) {
      choresStuck++;
    }
    lastIndex = index;
    Duration limit = state() == Report.State.JOINING ? STUCK_JOINING : STUCK;
    if (choresStuck > limit.dividedBy(CHORES)) {
      throw JournalMachine.behind();
    }
  }

  /// Runs the tasks that block on other members.
  private void runErrand(@Nullable Report leader) {
    RoleManager.ActiveLeader activeLeader = activeLeader();
    try {
      if (activeLeader != null) {
        activeLeader
            .administration()
            .doWhatIsDue(context.options().tuning().compareEvery(), acceptedFormat);
      } else if (leader != null
          && !Objects.requireNonNull(leader.progress()).voters().contains(self.voter())) {
        Joining.apply(context, leader, self.voter());
      }
    } catch (RuntimeException e) {
      Problem problem = ReplicationErrors.of(e).problem();
      seldom.say(
          problem.code(),
          more ->
              LOG.log(
                  System.Logger.Level.WARNING,
                  "cluster configuration change failed and will be retried: "
                      + problem.message()
                      + more));
    }
  }

  private long leadersEnd() {
    Member.Leader leader = leader();
    if (leader == null || group.leads()) {
      return confirmedEnd();
    }
    try (Link link = context.dialer().open(leader.address(), Topic.END, self.cluster())) {
      return link.receive(Long.class, Readership.TIMEOUT);
    }
  }

  private long confirmedEnd() {
    requireLeader().leadership().confirm(System.nanoTime());
    return replica.last().number();
  }

  RoleManager.ActiveLeader requireLeader() {
    RoleManager.ActiveLeader activeLeader = activeLeader();
    if (activeLeader == null) {
      throw ReplicationErrors.notLeader();
    }
    return activeLeader;
  }

  /// Serves a request from another member.
  void answer(Topic topic, Link link) {
    switch (topic) {
      case TERM -> {
        while (link.poll(Duration.ofMinutes(1)) != null && !readership.hasEnded()) {
          link.send(Wire.encode(new Quorum.Vote(self.voter(), group.term())));
        }
      }
      case END -> link.send(Wire.encode(confirmedEnd()));
      case JOIN -> {
        requireLeader()
            .administration()
            .admit(link.receive(Administration.Application.class, STUCK));
        link.send(Wire.encode(true));
      }
      case CHECKPOINT -> sendCheckpoint(link);
      case REPORT, TENANT, PROBE ->
          throw new IllegalArgumentException(
              topic + " is served by the member, not by its session");
    }
  }

  private void sendCheckpoint(Link link) {
    // Creating a checkpoint blocks in native code, which would pin a virtual thread's carrier.
    CompletableFuture<?> sent =
        CompletableFuture.runAsync(
            () -> {
              if (readership.enter()) {
                try {
                  checkpoints.send(machine.position(), link);
                } catch (IOException | InterruptedException e) {
                  throw ReplicationErrors.of(e);
                } finally {
                  readership.leave();
                }
              }
            },
            Thread.ofPlatform().daemon().name("member-checkpoint")::start);
    try {
      sent.join();
    } catch (CompletionException e) {
      throw ReplicationErrors.of(e);
    }
  }

  /// Saves the position, so that a restart need not replay the log.
  void save() throws IOException {
    retention.save();
  }

  /// Transfers leadership, so that the other members need no election timeout.
  void handOver() {
    RoleManager.ActiveLeader activeLeader = activeLeader();
    try {
      if (activeLeader != null && group.voters().size() > 2) {
        activeLeader.administration().transfer(null);
      }
    } catch (ProblemException e) {
      LOG.log(System.Logger.Level.INFO, "cannot transfer leadership: " + e.problem().message());
    }
  }

  @Override
  public void close() throws IOException {
    try (roles) {
      roles.endAll();
      group.close();
    } finally {
      comparison.stop();
    }
  }
}
