package dev.pinfold.replication;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// A member's time in the group: from when its database and its log are opened until anything is
/// wrong with them.
///
/// One thread takes the steps; any may ask.
final class Session implements JournalMachine.Observer, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Session.class.getName());
  private static final Duration CHORES = Duration.ofMillis(250);
  private static final Duration FRESH = Duration.ofSeconds(1);

  /// For so long a member that is behind may get no entry, before it takes a checkpoint.
  private static final Duration STUCK = Duration.ofSeconds(30);

  private final Context context;
  private final Home.Membership self;
  private final Replica replica;
  private final JournalMachine machine;
  private final Readership readership;
  private final Tenures tenures;
  private final Retention retention;
  private final CheckpointSender checkpoints;
  private final Comparison comparison = new Comparison();
  private final Seldom seldom = new Seldom();
  private final Group group;
  private CompletableFuture<?> errand = CompletableFuture.completedFuture(true);
  private long nextChores = System.nanoTime();
  private long lastIndex;
  private int choresStuck;

  /// Joins the group.
  ///
  /// @param replica stays the caller's to close, after this
  Session(Context context, Replica replica, Tenant tenant) throws IOException {
    Home home = context.home();
    MemberOptions.Tuning tuning = context.options().tuning();
    this.context = context;
    this.replica = replica;
    this.self = Objects.requireNonNull(home.membership());
    this.machine = new JournalMachine(replica, self.position(), context.format(), this);
    this.readership = new Readership(replica, home.scratch(), this::leadersEnd);
    this.tenures = new Tenures(context, tenant, replica, readership);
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
            context.links());
  }

  @Override
  public void begins(long tenure) {
    tenures.begins(tenure);
  }

  @Override
  public void compares(long moment) {
    comparison.begin(moment, replica.fingerprint());
  }

  @Override
  public void fails() {
    tenures.fails();
  }

  Group group() {
    return group;
  }

  Readership readership() {
    return readership;
  }

  Tenures.@Nullable Office office() {
    return tenures.office();
  }

  Charter charter() {
    return machine.charter();
  }

  /// The leader that Raft knows; null if none.
  Member.@Nullable Leader leader() {
    long term = group.term();
    String voter = group.leader();
    String name = voter == null ? "" : Report.nameOf(voter);
    String address = charter().members().get(name);
    return address == null ? null : new Member.Leader(name, address, self.cluster(), term);
  }

  Report.State state() {
    if (office() != null) {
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

  /// Does what is due.
  ///
  /// @throws ProblemException why the member has to leave the group
  void step() throws IOException {
    Throwable failure = machine.failure() == null ? replica.readFailure() : machine.failure();
    if (failure != null) {
      throw Troubles.of(failure);
    }
    tenures.step(group, machine);
    if (System.nanoTime() - nextChores >= 0) {
      nextChores = System.nanoTime() + CHORES.toNanos();
      Report leader = context.survey().leader(self.cluster());
      verifyFit(leader);
      retention.step(group, checkpoints.isSending());
      Duration staleness = readership.staleness();
      if (staleness == null || staleness.compareTo(FRESH) > 0) {
        // If it fails, the staleness tells.
        CompletableFuture<?> _ = readership.refresh();
      }
      if (errand.isDone()) {
        errand = CompletableFuture.runAsync(() -> runErrand(leader), Thread::startVirtualThread);
      }
    }
  }

  private void verifyFit(@Nullable Report leader) throws IOException {
    Problem failure = replica.reader().failure();
    if (failure != null) {
      throw new ProblemException(failure);
    }
    long index = machine.position().index();
    boolean behind = leader != null && leader.index() > index;
    if (leader != null && behind) {
      Joining.verifyListed(leader, context.options());
    }
    if (!group.isRunning()) {
      throw Troubles.unavailable("member_failed", "its server of Raft has ended");
    }
    if (comparison.isOutvoted(context.survey().in(self.cluster()), group.voters().size())) {
      context.home().differs(true);
      throw Troubles.conflict(Troubles.DIFFERS, "its database differs from that of the majority");
    }
    choresStuck = behind && index == lastIndex && group.leader() != null ? choresStuck + 1 : 0;
    lastIndex = index;
    if (choresStuck > STUCK.dividedBy(CHORES)) {
      throw JournalMachine.behind();
    }
  }

  /// Does what waits for other members.
  private void runErrand(@Nullable Report leader) {
    Tenures.Office office = office();
    try {
      if (office != null) {
        office
            .administration()
            .doWhatIsDue(context.options().tuning().compareEvery(), context.format());
      } else if (leader != null
          && !Objects.requireNonNull(leader.progress()).voters().contains(self.voter())) {
        Joining.apply(context, leader, self.voter());
      }
    } catch (RuntimeException e) {
      Problem problem = Troubles.of(e).problem();
      seldom.say(
          problem.code(),
          more ->
              LOG.log(
                  System.Logger.Level.WARNING,
                  "a change of the cluster is tried again: " + problem.message() + more));
    }
  }

  private long leadersEnd() {
    Member.Leader leader = leader();
    if (leader == null || group.leads()) {
      return confirmedEnd();
    }
    try (Link link = context.dialer().open(leader.address(), Topic.END, self.cluster())) {
      return link.receive(Long.class, Readership.PATIENCE);
    }
  }

  private long confirmedEnd() {
    requireOffice().leadership().confirm(System.nanoTime());
    return replica.last().number();
  }

  Tenures.Office requireOffice() {
    Tenures.Office office = office();
    if (office == null) {
      throw Troubles.notLeader();
    }
    return office;
  }

  /// Answers another member.
  void answer(Topic topic, Link link) {
    switch (topic) {
      case TERM -> {
        while (link.poll(Duration.ofMinutes(1)) != null && !readership.hasEnded()) {
          link.send(Wire.encode(new Quorum.Vote(self.voter(), group.term())));
        }
      }
      case END -> link.send(Wire.encode(confirmedEnd()));
      case JOIN -> {
        requireOffice()
            .administration()
            .admit(link.receive(Administration.Application.class, STUCK));
        link.send(Wire.encode(true));
      }
      case CHECKPOINT -> sendCheckpoint(link);
      case REPORT, TENANT -> throw new IllegalArgumentException(topic + " is for the member");
    }
  }

  private void sendCheckpoint(Link link) {
    // A checkpoint blocks in native code, and would take a carrier away from requests.
    CompletableFuture<?> sent =
        CompletableFuture.runAsync(
            () -> {
              if (readership.enter()) {
                try {
                  checkpoints.send(machine.position(), link);
                } catch (IOException | InterruptedException e) {
                  throw Troubles.of(e);
                } finally {
                  readership.leave();
                }
              }
            },
            Thread.ofPlatform().daemon().name("member-checkpoint")::start);
    try {
      sent.join();
    } catch (CompletionException e) {
      throw Troubles.of(e);
    }
  }

  /// Spares the next start applying the log again.
  void save() throws IOException {
    retention.save();
  }

  /// Spares the others an election.
  void handOver() {
    Tenures.Office office = office();
    try {
      if (office != null && group.voters().size() > 2) {
        office.administration().transfer(null);
      }
    } catch (ProblemException e) {
      LOG.log(System.Logger.Level.INFO, "the lead is not handed on: " + e.problem().message());
    }
  }

  @Override
  public void close() throws IOException {
    try (tenures) {
      tenures.endAll();
      group.close();
    } finally {
      comparison.stop();
    }
  }
}
