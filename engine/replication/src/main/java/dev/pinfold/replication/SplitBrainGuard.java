package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.ForeignCallers;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Watches for members of other clusters, and fences this member if two clusters would otherwise
/// accept writes for the same database or under the same address. `DESIGN.md` explains the rules.
///
/// Safe for use by many threads, but only one may call the `verify` methods.
final class SplitBrainGuard implements AutoCloseable {

  private final MemberOptions options;
  private final MemberDirectory home;
  private final PeerPoller members;
  private final boolean enabled;
  private final ForeignCallers callers = new ForeignCallers();
  private final PeerPoller outsiders;
  private volatile long listeningSince = System.nanoTime();
  private volatile boolean fenced;

  /// Whether this process has not yet seen a leader of its own cluster.
  private volatile boolean starting = true;

  private boolean polled;

  /// @param members polls the addresses in the member list
  /// @param enabled false if the application decides which members form a cluster
  SplitBrainGuard(
      MemberOptions options,
      MemberDirectory home,
      Dialer dialer,
      PeerPoller members,
      boolean enabled) {
    this.options = options;
    this.home = home;
    this.members = members;
    this.enabled = enabled;
    this.outsiders =
        new PeerPoller(
            dialer,
            options.tuning().election(),
            address -> dialer.open(address, Topic.REPORT, ""),
            this::outsiderAddresses,
            _ -> {},
            () -> false);
  }

  /// Starts the guard. The member must already be listening.
  void start() {
    listeningSince = System.nanoTime();
    if (enabled) {
      outsiders.start();
    }
  }

  /// Records the caller of an incoming link.
  void called(Link link) {
    callers.note(link);
  }

  /// Returns the addresses of callers, of the members from before a recovery, and of the other
  /// members of their clusters, among which is the leader.
  private Set<String> outsiderAddresses() {
    Set<String> addresses = new HashSet<>(callers.addresses());
    if (starting) {
      addresses.addAll(home.formerMembers());
    }
    Stream.concat(
            members.reports(),
            addresses.stream().flatMap(address -> Stream.ofNullable(outsiders.of(address))))
        .filter(this::isForeign)
        .toList()
        .forEach(other -> addresses.addAll(other.charter().members().values()));
    addresses.remove(options.address());
    return addresses;
  }

  private boolean isForeign(Report other) {
    return !other.cluster().isEmpty() && !other.cluster().equals(home.cluster());
  }

  private Stream<Report> foreign() {
    return Stream.concat(members.reports(), outsiders.reports()).filter(this::isForeign);
  }

  /// Returns the members of other clusters that list this member's address.
  List<Report> claimants() {
    return foreign().filter(other -> other.lists(options.address())).toList();
  }

  /// Fails until this member has listened long enough for the members of an existing cluster to
  /// call it, and has polled those that did.
  ///
  /// @throws ProblemException `member_waits`
  void verifyListened() {
    Duration listened = Duration.ofNanos(System.nanoTime() - listeningSince);
    if (enabled && (listened.compareTo(options.tuning().bootstrapDelay()) < 0 || !hasPolledAll())) {
      throw ReplicationErrors.waits("calls from the members of an existing cluster");
    }
  }

  private boolean hasPolledAll() {
    return members.hasPolledAll() && outsiders.hasPolledAll();
  }

  /// Fails while this member is fenced, and at startup until it has polled all known addresses.
  ///
  /// @throws ProblemException `clusters_conflict`, `member_waits`
  void verifyMayEnter() throws IOException {
    String reason = home.fence();
    fenced = reason != null;
    if (reason != null) {
      throw fence(reason);
    }
    polled = polled || !enabled || hasPolledAll();
    if (!polled) {
      throw ReplicationErrors.waits("the first responses of the other members");
    }
  }

  boolean isFenced() {
    return fenced;
  }

  /// Fences this member if another cluster takes precedence over its own.
  ///
  /// @param database the identity of this member's database
  /// @param voters the addresses of the voters in this member's cluster
  /// @param hasLeader whether Raft knows a leader
  /// @throws ProblemException `clusters_conflict`
  void verifyUnopposed(String database, Set<String> voters, boolean hasLeader) throws IOException {
    if (!enabled) {
      return;
    }
    if (hasLeader || members.leader(home.cluster()) != null) {
      starting = false;
    }
    for (Report other : foreign().filter(report -> report.progress() != null).toList()) {
      String claim = claimOf(other, database, voters);
      if (claim != null) {
        String reason = other.label() + " belongs to another cluster, which " + claim;
        home.fence(reason);
        fenced = true;
        throw fence(reason);
      }
    }
  }

  /// Returns why the cluster of `other` takes precedence, or null if it does not.
  private @Nullable String claimOf(Report other, String database, Set<String> voters) {
    Report.Progress progress = Objects.requireNonNull(other.progress());
    boolean leads = other.state() == Report.State.LEADER;
    boolean claimsThis = other.voterAddresses().anyMatch(options.address()::equals);
    boolean alone = voters.equals(Set.of(options.address()));
    if (!progress.database().equals(database)) {
      return claimsThis && (leads || alone)
          ? "has a different database and counts this address among its members"
          : null;
    }
    boolean supersedes =
        progress.voters().size() > 1
            && voters.stream()
                .flatMap(address -> Stream.ofNullable(members.of(address)))
                .anyMatch(occupant -> occupant.cluster().equals(other.cluster()));
    return leads && (starting || (claimsThis && alone) || supersedes)
        ? "accepts writes to a copy of the same database"
        : null;
  }

  private ProblemException fence(String reason) {
    return ReplicationErrors.conflict(
        ErrorCodes.CLUSTERS_CONFLICT,
        "it has stopped serving to prevent a split brain: "
            + reason
            + ". To join that cluster, move this member's data directory aside and restart it"
            + " empty. To keep this member's data instead, stop the other cluster and delete "
            + home.fenceFile());
  }

  @Override
  public void close() {
    outsiders.close();
  }
}
