package dev.pinfold.replication;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Charter;
import dev.pinfold.replication.log.Group;
import dev.pinfold.replication.log.JournalMachine;
import dev.pinfold.replication.log.Proposal;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a leader does for its cluster: changes of members, of the format and of the lead, one at a
/// time.
///
/// Safe for use by many threads. All of it may be asked for again.
public final class Administration {

  private static final Duration TRANSFER = Duration.ofSeconds(3);

  /// What a member asks that has no vote.
  ///
  /// @param voter its id; empty while it has none, and earlier members of its name are to lose
  ///     theirs
  record Application(String name, String address, String voter) {}

  private final Leadership leadership;
  private final Group group;
  private final JournalMachine machine;
  private final Survey survey;
  private final Home.Membership self;
  private final ReentrantLock lock = new ReentrantLock();

  Administration(
      Leadership leadership,
      Group group,
      JournalMachine machine,
      Survey survey,
      Home.Membership self) {
    this.leadership = leadership;
    this.group = group;
    this.machine = machine;
    this.survey = survey;
    this.self = self;
  }

  /// Lets a member join. It has no vote until it has caught up.
  ///
  /// @throws ProblemException `member_exists`, `too_many_members`
  public void add(String name, String address) {
    amend(
        charter -> {
          charter
              .members()
              .forEach(
                  (other, at) -> {
                    if (other.equals(name) != at.equals(address)) {
                      throw Troubles.conflict(
                          "member_exists", other + " is a member, at " + at + ": remove it first");
                    }
                  });
          Charter more = charter.with(name, address);
          if (more.members().size() > MemberOptions.MEMBERS_MAX) {
            throw Troubles.conflict(
                "too_many_members",
                "a cluster has at most " + MemberOptions.MEMBERS_MAX + " members");
          }
          return more;
        });
  }

  /// Removes a member.
  ///
  /// @throws ProblemException `member_not_found`, `majority_needed`; `not_leader` if it is this
  ///     one, which has handed the lead on for that
  public void remove(String name) {
    alone(
        () -> {
          require(name);
          Map<String, String> rest = without(name);
          long there =
              followers().filter(other -> rest.containsKey(other.voter())).count()
                  + (isSelf(name) ? 0 : 1);
          if (there * 2 <= rest.size()) {
            throw Troubles.conflict(
                "majority_needed",
                "without "
                    + name
                    + ", "
                    + there
                    + " of "
                    + rest.size()
                    + " members would be there, which is no majority");
          }
          if (isSelf(name)) {
            transfer(null);
            throw Troubles.notLeader();
          }
          group.elect(rest);
          amend(charter -> charter.with(name, null));
        });
  }

  /// Hands the lead on.
  ///
  /// @param name to whom; null for the follower that is furthest
  /// @throws ProblemException `member_not_found`, `no_successor`, `transfer_failed`
  public void transfer(@Nullable String name) {
    if (name != null) {
      require(name);
      if (isSelf(name)) {
        return;
      }
    }
    Report next =
        followers()
            .filter(other -> name == null || other.name().equals(name))
            .max(Comparator.comparingLong(Report::index))
            .orElseThrow(
                () ->
                    Troubles.conflict(
                        "no_successor",
                        name == null
                            ? "no member follows"
                            : name + " does not follow, so it cannot lead"));
    group.transfer(next.voter(), TRANSFER);
    leadership.end();
  }

  /// Has all members compare their databases.
  public void compare() {
    long now = System.currentTimeMillis();
    amend(charter -> new Charter(charter.members(), charter.format(), now));
  }

  /// Begins a comparison, and a later format, when it is time.
  ///
  /// @param format the latest that this member knows
  void doWhatIsDue(Duration compareEvery, int format) {
    if (Math.abs(System.currentTimeMillis() - machine.charter().compared())
        > compareEvery.toMillis()) {
      compare();
    }
    if (knownToAll(machine.charter(), format) > machine.charter().format()) {
      amend(
          charter ->
              new Charter(
                  charter.members(),
                  Math.max(charter.format(), knownToAll(charter, format)),
                  charter.compared()));
      // The next one loads the database for that format.
      leadership.end();
    }
  }

  private int knownToAll(Charter charter, int own) {
    int least = own;
    for (Map.Entry<String, String> member : charter.members().entrySet()) {
      if (!isSelf(member.getKey())) {
        Report report = survey.of(member.getValue());
        least = Math.min(least, report == null ? 0 : report.format());
      }
    }
    return least;
  }

  /// Gives the vote of a name to the one who applies for it.
  void admit(Application application) {
    alone(
        () -> {
          if (isSelf(application.name())
              || !application
                  .address()
                  .equals(machine.charter().members().get(application.name()))) {
            throw Troubles.conflict(
                "member_not_found",
                "the cluster has no member " + application.name() + " at " + application.address());
          }
          Map<String, String> voters = without(application.name());
          if (!application.voter().isEmpty()) {
            voters.put(application.voter(), application.address());
          }
          leadership.confirm(System.nanoTime());
          group.elect(voters);
        });
  }

  private Stream<Report> followers() {
    return survey.in(self.cluster()).filter(other -> other.state() == Report.State.FOLLOWER);
  }

  private boolean isSelf(String name) {
    return Report.nameOf(self.voter()).equals(name);
  }

  private Map<String, String> without(String name) {
    Map<String, String> voters = group.voters();
    voters.keySet().removeIf(voter -> Report.nameOf(voter).equals(name));
    return voters;
  }

  private void require(String name) {
    Set<String> names = machine.charter().members().keySet();
    if (!names.contains(name)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  "member_not_found",
                  "there is no member of that name; there are: " + String.join(", ", names))
              .with("member", name));
    }
  }

  private void amend(UnaryOperator<Charter> change) {
    alone(
        () ->
            leadership
                .propose(Proposal.Kind.CHARTER, Wire.encode(change.apply(machine.charter())))
                .join());
  }

  private void alone(Runnable change) {
    lock.lock();
    try {
      change.run();
    } catch (CompletionException e) {
      throw Troubles.of(e);
    } finally {
      lock.unlock();
    }
  }
}
