package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leader's cluster administration: membership changes, format upgrades and leadership
/// transfers. They run one at a time, and all are safe to retry.
///
/// Safe for use by many threads.
public final class Administration {

  private static final Duration TRANSFER = Duration.ofSeconds(3);
  private static final long APPEND_SECONDS = 3;

  /// A request from a member that is not yet a voter.
  ///
  /// @param voter the member's voter id. It is empty while the member has none; the request then
  ///     only removes earlier voters with the same name
  record Application(String name, String address, String voter) {}

  private final Leadership leadership;
  private final Group group;
  private final JournalMachine machine;
  private final PeerPoller poller;
  private final MemberDirectory.Membership self;
  private final ReentrantLock lock = new ReentrantLock();

  Administration(
      Leadership leadership,
      Group group,
      JournalMachine machine,
      PeerPoller poller,
      MemberDirectory.Membership self) {
    this.leadership = leadership;
    this.group = group;
    this.machine = machine;
    this.poller = poller;
    this.self = self;
  }

  /// Adds a member. It becomes a voter once it has caught up.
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
                      throw ReplicationErrors.conflict(
                          ErrorCodes.MEMBER_EXISTS,
                          other + " is already a member at " + at + ": remove it first");
                    }
                  });
          Charter more = charter.with(name, address);
          if (more.members().size() > MemberOptions.MEMBERS_MAX) {
            throw ReplicationErrors.conflict(
                ErrorCodes.TOO_MANY_MEMBERS,
                "a cluster can have at most " + MemberOptions.MEMBERS_MAX + " members");
          }
          return more;
        });
  }

  /// Removes a member.
  ///
  /// @throws ProblemException `member_not_found`, `majority_needed`; or `not_leader` if the member
  ///     is this leader, which first transfers leadership so that a retry can succeed
  public void remove(String name) {
    alone(
        () -> {
          require(name);
          Map<String, String> rest = without(name);
          long there =
              followers().filter(other -> rest.containsKey(other.voter())).count()
                  + (isSelf(name) ? 0 : 1);
          if (there * 2 <= rest.size()) {
            throw ReplicationErrors.conflict(
                ErrorCodes.MAJORITY_NEEDED,
                "cannot remove "
                    + name
                    + ": only "
                    + there
                    + " of "
                    + rest.size()
                    + " remaining members are available, which is not a majority");
          }
          if (isSelf(name)) {
            transfer(null);
            throw ReplicationErrors.notLeader();
          }
          group.elect(rest);
          amend(charter -> charter.with(name, null));
        });
  }

  /// Transfers leadership.
  ///
  /// @param name the new leader, or null for the most up-to-date follower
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
                    ReplicationErrors.conflict(
                        ErrorCodes.NO_SUCCESSOR,
                        name == null
                            ? "cannot transfer leadership: no follower is available"
                            : "cannot transfer leadership: "
                                + name
                                + " is not an available follower"));
    group.transfer(next.voter(), TRANSFER);
    leadership.end();
  }

  /// Starts a comparison of all members' databases.
  public void compare() {
    long now = System.currentTimeMillis();
    amend(charter -> new Charter(charter.members(), charter.format(), now));
  }

  /// Starts a periodic comparison or a format upgrade if one is due.
  ///
  /// @param format the newest format that this member accepts
  void doWhatIsDue(Duration compareEvery, int format) {
    if (Math.abs(System.currentTimeMillis() - machine.charter().compared())
        > compareEvery.toMillis()) {
      compare();
    }
    if (raiseFormat(format)) {
      // End this term, so that the next leader loads the database with the new format.
      leadership.end();
    }
  }

  /// Raises the cluster's format if all members accept a newer one, and returns whether it did.
  ///
  /// @param format the newest format that this member accepts
  boolean raiseFormat(int format) {
    if (knownToAll(machine.charter(), format) <= machine.charter().format()) {
      return false;
    }
    amend(
        charter ->
            new Charter(
                charter.members(),
                Math.max(charter.format(), knownToAll(charter, format)),
                charter.compared()));
    return true;
  }

  private int knownToAll(Charter charter, int own) {
    int least = own;
    for (Map.Entry<String, String> member : charter.members().entrySet()) {
      if (!isSelf(member.getKey())) {
        Report report = poller.of(member.getValue());
        // A member that has not joined yet reports the format in which it would bootstrap.
        least = Math.min(least, report == null || report.cluster().isEmpty() ? 0 : report.format());
      }
    }
    return least;
  }

  /// Makes the applicant the only voter with its name.
  void admit(Application application) {
    alone(
        () -> {
          if (isSelf(application.name())
              || !application
                  .address()
                  .equals(machine.charter().members().get(application.name()))) {
            throw ReplicationErrors.conflict(
                ErrorCodes.MEMBER_NOT_FOUND,
                "the cluster has no member " + application.name() + " at " + application.address());
          }
          Map<String, String> voters = without(application.name());
          if (!application.voter().isEmpty()) {
            voters.put(application.voter(), application.address());
          }
          leadership.confirm(System.nanoTime());
          electWhileAppending(voters);
        });
  }

  /// Changes the voters, and appends an entry that changes nothing whenever that takes long. Ratis
  /// waits without a time limit until a new voter has acknowledged a recent entry. In an idle
  /// cluster, a voter that restarts while it joins would never be sent one.
  private void electWhileAppending(Map<String, String> voters) {
    CompletableFuture<Boolean> elected =
        CompletableFuture.supplyAsync(
            () -> {
              group.elect(voters);
              return true;
            },
            Thread::startVirtualThread);
    while (!elected.copy().completeOnTimeout(false, APPEND_SECONDS, TimeUnit.SECONDS).join()) {
      amend(UnaryOperator.identity());
    }
  }

  private Stream<Report> followers() {
    return poller.in(self.cluster()).filter(other -> other.state() == Report.State.FOLLOWER);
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
                  ErrorCodes.MEMBER_NOT_FOUND,
                  "member not found; the members are: " + String.join(", ", names))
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
      throw ReplicationErrors.of(e);
    } finally {
      lock.unlock();
    }
  }
}
