package dev.pinfold.replication;

import static dev.pinfold.replication.ReplicationErrors.waits;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.checkpoint.CheckpointReceiver;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The steps that a member takes before it can enter the Raft group: bootstrapping a cluster,
/// joining one, or replacing its database with a checkpoint.
///
/// Not thread-safe. Each call makes one attempt.
///
/// @param received counts the checkpoint bytes received
/// @param copying receives the name of the member that sends a checkpoint
record Joining(Context context, Tenant tenant, AtomicLong received, Consumer<String> copying) {

  private static final Duration ADMISSION = Duration.ofMinutes(1);

  /// Joins or bootstraps a cluster. For a member that has none.
  ///
  /// @throws ProblemException `member_waits`, or the reason why the member cannot join
  void enter() throws IOException {
    Report leader = leaderToJoin();
    if (leader == null) {
      found();
      return;
    }
    if (context.home().holds() == Report.Holds.DATABASE || isOfAnother(leader)) {
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_HAS_DATA,
          context.options().database()
              + " contains a database that does not belong to "
              + leader.name()
              + "'s cluster: move it elsewhere to join that cluster, or stop that cluster to use this database");
    }
    join(leader);
  }

  /// Returns the leader of the cluster that the configured members are in. If they are in none,
  /// returns that of a cluster that calls this member, or null.
  private @Nullable Report leaderToJoin() {
    String self = context.options().address();
    PeerPoller poller = context.poller();
    boolean callersCount =
        poller.hasPolledAll() && poller.reports().allMatch(other -> other.cluster().isEmpty());
    return (callersCount ? context.guard().claimants().stream() : poller.in(""))
        .filter(other -> other.state() == Report.State.LEADER)
        .max(
            Comparator.comparing((Report other) -> other.lists(self))
                .thenComparingLong(Report::term))
        .orElse(null);
  }

  private boolean isOfAnother(Report leader) {
    if (context.home().holds() == Report.Holds.NOTHING) {
      return false;
    }
    try (Replica own = new Replica(context.options().database(), context.options().engine(), 0)) {
      return !own.reader().identity().equals(Objects.requireNonNull(leader.progress()).database());
    }
  }

  /// Rejoins under a new voter id. A member that has lost its log has also lost its votes and
  /// acknowledgements, so it must not keep the old id.
  ///
  /// @param loss the error to throw until the other members have elected a leader
  void rejoin(Problem loss) throws IOException {
    Report leader = context.poller().leader(context.home().cluster());
    if (leader == null) {
      throw new ProblemException(loss);
    }
    join(leader);
  }

  private void join(Report leader) throws IOException {
    verifyListed(leader, context.options());
    apply(context, leader, "");
    Position position = fetch(leader, -1);
    context.home().forget();
    context
        .home()
        .save(
            MemberDirectory.Membership.fresh(
                leader.cluster(), MemberDirectory.voterFor(context.options().name()), position));
  }

  /// Asks the leader to make `voter` the voter for this member's name.
  static void apply(Context context, Report leader, String voter) {
    try (Link link = context.poller().open(leader, Topic.JOIN)) {
      link.send(
          Wire.encode(
              new Administration.Application(
                  context.options().name(), context.options().address(), voter)));
      link.receive(ADMISSION);
    }
  }

  /// Throws `member_removed` unless this member is in the leader's member list.
  static void verifyListed(Report leader, MemberOptions options) {
    if (!options.address().equals(leader.charter().members().get(options.name()))) {
      String member = options.name() + "=" + options.address();
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_REMOVED,
          member
              + " is not a member of the cluster; add it with `pinfold cluster add "
              + member
              + "`");
    }
  }

  /// Bootstraps a cluster if no member has one and this member is responsible. That is the member
  /// with existing data or, if none has data, the first by name.
  private void found() throws IOException {
    MemberOptions options = context.options();
    List<String> withData = new ArrayList<>();
    options
        .members()
        .forEach(
            (name, address) -> {
              switch (name.equals(options.name())
                  ? context.home().holds()
                  : holdsOf(name, address)) {
                case NOTHING -> {}
                case DATABASE -> withData.add(name);
                case REPLICA -> throw waits("a leader of the cluster that " + name + " was in");
              }
            });
    if (withData.size() > 1) {
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBER_HAS_DATA,
          String.join(" and ", withData)
              + " each have an existing database, but a cluster can be bootstrapped from only one: move the others elsewhere");
    }
    String founder = withData.isEmpty() ? options.members().firstKey() : withData.getFirst();
    if (!founder.equals(options.name())) {
      throw waits(founder + " to bootstrap the cluster");
    }
    context.guard().verifyListened();
    for (Report other : context.guard().claimants()) {
      // An existing database is the result of a recovery or restore, after which a minority of the
      // old members may still be running.
      if (withData.isEmpty() || other.state() == Report.State.LEADER) {
        throw waits("a leader of the cluster that " + other.label() + " is in");
      }
    }
    if (withData.isEmpty()) {
      tenant.verifyNewCluster();
      if (context.home().holds() != Report.Holds.NOTHING) {
        // A restore can take hours, so the next attempt checks the other members again.
        throw waits("the bootstrap from its restored database");
      }
    }
    try (Database database =
        Database.open(options.database(), options.engine(), options.journalBytes())) {
      long entry = database.beginJournal().number();
      int format = Math.max(database.format(), withData.isEmpty() ? initialFormat() : 0);
      context.home().found(options.name(), options.members(), entry, format);
    }
  }

  private int initialFormat() {
    return context
        .poller()
        .reports()
        .mapToInt(Report::format)
        .reduce(Math.min(context.format(), tenant.acceptedFormat()), Math::min);
  }

  private Report.Holds holdsOf(String name, String address) {
    Report other = context.poller().of(address);
    if (other == null) {
      throw waits(name + " at " + address + ": " + context.poller().failure(address));
    }
    if (!other.cluster().isEmpty()) {
      throw waits("a leader of the cluster that " + name + " is in");
    }
    if (!other.name().equals(name)
        || !other.charter().members().equals(context.options().members())) {
      throw ReplicationErrors.conflict(
          ErrorCodes.MEMBERS_DIFFER,
          "the member at "
              + address
              + " is "
              + other.name()
              + " with the member list "
              + other.charter().members()
              + ": all members need the same list to bootstrap");
    }
    return other.holds();
  }

  /// Replaces the database with a checkpoint. The member keeps its voter id and log, so this needs
  /// no quorum.
  ///
  /// @param need the error to throw while no member can send a checkpoint
  void replace(Problem need) throws IOException {
    MemberDirectory.Membership self = Objects.requireNonNull(context.home().membership());
    Report source =
        context
            .poller()
            .in(self.cluster())
            .max(
                Comparator.comparing((Report other) -> other.state() == Report.State.LEADER)
                    .thenComparingLong(Report::index))
            .orElseThrow(() -> new ProblemException(need));
    context.home().save(self.at(fetch(source, self.position().index()), true));
  }

  private Position fetch(Report source, long leastIndex) throws IOException {
    MemberDirectory home = context.home();
    copying.accept(source.name());
    Position position;
    try (Link link = context.poller().open(source, Topic.CHECKPOINT)) {
      position =
          new CheckpointReceiver(home.incoming(), context.options().database(), received)
              .receive(
                  link,
                  offered -> {
                    offered.charter().verifyReadable(context.format());
                    if (offered.index() < leastIndex) {
                      throw waits(
                          "a member that has applied at least as much of the log as this one had");
                    }
                  });
    }
    try (Replica copy = new Replica(home.incoming(), context.options().engine(), 0)) {
      copy.checkFiles(
          damage -> {
            throw ReplicationErrors.unavailable(
                ErrorCodes.CHECKPOINT_DAMAGED,
                "the checkpoint from " + source.name() + " is damaged: " + damage);
          });
    }
    home.takeIncoming();
    return position;
  }
}
