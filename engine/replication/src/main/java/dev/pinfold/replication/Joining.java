package dev.pinfold.replication;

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

/// What a member does before it can be in the group: founds a cluster, joins one, or takes a
/// checkpoint in the place of its database.
///
/// For one thread. Each call is one try.
///
/// @param received counts the bytes of checkpoints
/// @param copying learns from whom one is taken
record Joining(Context context, AtomicLong received, Consumer<String> copying) {

  private static final Duration ADMISSION = Duration.ofMinutes(1);

  /// Gives a member that has none a place in a cluster.
  ///
  /// @throws ProblemException `member_waits`, and why it cannot
  void enter() throws IOException {
    Report leader = context.survey().leader("");
    if (leader == null) {
      found();
      return;
    }
    if (context.home().holds() == Report.Holds.DATABASE || isOfAnother(leader)) {
      throw Troubles.conflict(
          "member_has_data",
          context.options().database()
              + " has a database that is not that of "
              + leader.name()
              + "'s cluster: move it away to join");
    }
    join(leader);
  }

  private boolean isOfAnother(Report leader) {
    if (context.home().holds() == Report.Holds.NOTHING) {
      return false;
    }
    try (Replica own = new Replica(context.options().database(), context.options().engine(), 0)) {
      return !own.reader().identity().equals(Objects.requireNonNull(leader.progress()).database());
    }
  }

  /// Joins again under a new id, as a member that has lost its log has lost what it promised.
  ///
  /// @param loss what is thrown until there is a leader without this member
  void rejoin(Problem loss) throws IOException {
    Report leader = context.survey().leader(context.home().cluster());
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
            Home.Membership.fresh(
                leader.cluster(), Home.voterFor(context.options().name()), position));
  }

  /// Asks the leader for the vote of this member's name.
  static void apply(Context context, Report leader, String voter) {
    try (Link link = context.survey().open(leader, Topic.JOIN)) {
      link.send(
          Wire.encode(
              new Administration.Application(
                  context.options().name(), context.options().address(), voter)));
      link.receive(ADMISSION);
    }
  }

  /// Throws `member_removed` unless the leader has this member in its list.
  static void verifyListed(Report leader, MemberOptions options) {
    if (!options.address().equals(leader.charter().members().get(options.name()))) {
      String member = options.name() + "=" + options.address();
      throw Troubles.conflict(
          Troubles.REMOVED,
          member
              + " is no member of the cluster; `pinfold cluster add "
              + member
              + "` makes it one");
    }
  }

  /// Founds a cluster if all have said that they are in none, and it is this member's turn: it has
  /// the data, or nobody has and it is the first by name.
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
      throw Troubles.conflict(
          "member_has_data",
          String.join(" and ", withData)
              + " have databases of their own; a cluster begins with one: move the others away");
    }
    String founder = withData.isEmpty() ? options.members().firstKey() : withData.getFirst();
    if (!founder.equals(options.name())) {
      throw waits(founder + " to found the cluster");
    }
    try (Database database =
        Database.open(options.database(), options.engine(), options.journalBytes())) {
      context.home().found(options.name(), options.members(), database.beginJournal().number());
    }
  }

  private Report.Holds holdsOf(String name, String address) {
    Report other = context.survey().of(address);
    if (other == null) {
      throw waits(name + " at " + address + ": " + context.survey().failure(address));
    }
    if (!other.cluster().isEmpty()) {
      throw waits("a leader of the cluster that " + name + " is in");
    }
    if (!other.name().equals(name)
        || !other.charter().members().equals(context.options().members())) {
      throw Troubles.conflict(
          "members_differ",
          "at "
              + address
              + " runs "
              + other.name()
              + " of "
              + other.charter().members()
              + ": all need the same list to begin");
    }
    return other.holds();
  }

  private static ProblemException waits(String what) {
    return Troubles.unavailable(Troubles.WAITS, "it waits for " + what);
  }

  /// Replaces the database by a checkpoint. The member keeps its id and its log, so that needs no
  /// majority.
  ///
  /// @param need what is thrown while nobody can send one
  void replace(Problem need) throws IOException {
    Home.Membership self = Objects.requireNonNull(context.home().membership());
    Report source =
        context
            .survey()
            .in(self.cluster())
            .max(
                Comparator.comparing((Report other) -> other.state() == Report.State.LEADER)
                    .thenComparingLong(Report::index))
            .orElseThrow(() -> new ProblemException(need));
    context.home().save(self.at(fetch(source, self.position().index()), true));
  }

  private Position fetch(Report source, long leastIndex) throws IOException {
    Home home = context.home();
    copying.accept(source.name());
    Position position;
    try (Link link = context.survey().open(source, Topic.CHECKPOINT)) {
      position =
          new CheckpointReceiver(home.incoming(), context.options().database(), received)
              .receive(
                  link,
                  offered -> {
                    offered.charter().verifyReadable(context.format());
                    if (offered.index() < leastIndex) {
                      throw waits("a member that is as far as it was itself");
                    }
                  });
    }
    try (Replica copy = new Replica(home.incoming(), context.options().engine(), 0)) {
      copy.checkFiles(
          damage -> {
            throw Troubles.unavailable(
                "checkpoint_damaged",
                "the checkpoint of " + source.name() + " is damaged: " + damage);
          });
    }
    home.takeIncoming();
    return position;
  }
}
