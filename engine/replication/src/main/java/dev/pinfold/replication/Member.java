package dev.pinfold.replication;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.LinkRouter;
import dev.pinfold.replication.link.NodeDirectory;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Charter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.jspecify.annotations.Nullable;

/// A member of a Raft cluster that replicates one database. A change is acknowledged once a
/// majority of members has it on disk.
///
/// ```java
/// try (Member member = new Member(options, tenant, LinkRouter.DEFAULT, null)) {
///   member.start();
///   member.leadership().use(database -> database.collection("pins").put("p1", json));
/// }
/// ```
///
/// Safe for use by many threads.
public final class Member implements AutoCloseable {

  /// The leader, as far as a member knows.
  ///
  /// @param cluster the cluster id
  public record Leader(String name, String address, String cluster, long term) {}

  private final MemberOptions options;
  private final int format;
  private final Tenant tenant;
  private final MemberDirectory home;
  private final Dialer dialer;
  private final PeerPoller poller;
  private final SplitBrainGuard guard;
  private final Supervisor supervisor;
  private final ClusterPort port;
  private final boolean ownsPort;
  private final Runnable unroute;

  /// Creates a member and locks its directory.
  ///
  /// @param service a name that is the same for all members of the cluster, and unique on a port
  /// @param port the port to use instead of [MemberOptions#listen], which the caller starts and
  ///     closes; null for a port of the member's own
  /// @throws ProblemException `directory_in_use`, `unusable_tls_files`, `format_newer`
  public Member(MemberOptions options, Tenant tenant, String service, @Nullable ClusterPort port) {
    this(options, tenant, Engine.FORMAT_MAX, service, port);
  }

  /// @param format the newest database format that the member supports
  Member(MemberOptions options, Tenant tenant, int format) {
    this(options, tenant, format, LinkRouter.DEFAULT, null);
  }

  private Member(
      MemberOptions options,
      Tenant tenant,
      int format,
      String service,
      @Nullable ClusterPort shared) {
    GrpcTlsConfig tls = options.tls() == null ? null : options.tls().read();
    this.options = options;
    this.format = format;
    this.tenant = tenant;
    this.dialer =
        new Dialer(
            options.name(), service, tls, shared == null ? new NodeDirectory() : shared.nodes());
    try {
      this.home = new MemberDirectory(options.directory(), options.database());
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    }
    this.poller =
        new PeerPoller(
            dialer,
            options.tuning().election(),
            address -> dialer.announce(address, home.cluster(), options.address()),
            this::others,
            this::returned,
            this::needsNoRecentReports);
    this.guard = new SplitBrainGuard(options, home, dialer, poller, !tenant.keepsMembers());
    this.ownsPort = shared == null;
    this.port = shared == null ? new ClusterPort(options.listen(), options.tls()) : shared;
    this.supervisor =
        new Supervisor(
            new Context(options, format, home, dialer, poller, guard, tls, port), tenant, service);
    this.unroute =
        port.links()
            .add(
                ownsPort ? List.of(service, LinkRouter.DEFAULT) : List.of(service),
                home::cluster,
                this::answer);
  }

  /// Starts the member. It finds the other members in the background.
  ///
  /// @throws ProblemException `cannot_listen`, `member_renamed`, `recovery_interrupted`
  public void start() {
    if (home.recovery() != null) {
      throw ReplicationErrors.conflict(
          ErrorCodes.RECOVERY_INTERRUPTED,
          "the recovery of "
              + options.database()
              + " was interrupted: run `pinfold cluster recover` again to finish it");
    }
    MemberDirectory.Membership self = home.membership();
    if (self != null) {
      String name = Report.nameOf(self.voter());
      String address = self.position().charter().members().get(name);
      if (!name.equals(options.name()) || (address != null && !address.equals(options.address()))) {
        throw ReplicationErrors.conflict(
            ErrorCodes.MEMBER_RENAMED,
            options.directory()
                + " belongs to member "
                + name
                + "="
                + address
                + "; start it with that name and address. If a majority of the cluster is"
                + " running, you can instead remove this member and add it again with a new data"
                + " directory. If all addresses have changed, keep the data and run `pinfold"
                + " cluster recover` on the most recent member");
      }
    }
    if (ownsPort) {
      port.start();
    }
    supervisor.start();
    poller.start();
    guard.start();
  }

  /// Returns this member's current leader role.
  ///
  /// @throws ProblemException `not_leader`
  public Leadership leadership() {
    return session().requireLeader().leadership();
  }

  /// Returns the administration operations of this member as the leader.
  ///
  /// @throws ProblemException `not_leader`
  public Administration administration() {
    return session().requireLeader().administration();
  }

  private Session session() {
    Session session = supervisor.session();
    if (session == null) {
      throw ReplicationErrors.notLeader();
    }
    return session;
  }

  /// Returns the leader, or null if none is known. Also works while this member is outside the Raft
  /// group.
  public @Nullable Leader leader() {
    Session session = supervisor.session();
    if (session != null && session.state() != Report.State.JOINING) {
      return session.leader();
    }
    Report other = poller.leader(home.cluster());
    // A member with its own standalone database must not forward requests to another database.
    if (other == null || guard.isFenced() || home.holds() == Report.Holds.DATABASE) {
      return null;
    }
    return new Leader(
        other.name(),
        Objects.requireNonNull(other.charter().members().get(other.name())),
        other.cluster(),
        other.term());
  }

  /// Opens a link to the [Tenant] on the leader.
  public Link open(Leader leader) {
    return dialer.open(leader.address(), Topic.TENANT, leader.cluster());
  }

  /// Returns whether a leader confirms its leadership within one second.
  public boolean stillLeads(Leader leader) {
    try (Link link = dialer.open(leader.address(), Topic.END, leader.cluster())) {
      return link.poll(Readership.TIMEOUT) != null;
    } catch (ProblemException _) {
      return false;
    }
  }

  /// Returns the status of all members from their reports of the last second. Does not block.
  public ClusterStatus status() {
    Report self = report();
    List<ClusterStatus.Seen> members = new ArrayList<>();
    self.charter().members().forEach((name, address) -> members.add(seen(name, address, self)));
    Session session = supervisor.session();
    return new ClusterStatus(
        self,
        leader(),
        session == null ? null : session.readership().staleness(),
        supervisor.checkpointBytes(),
        members);
  }

  /// Returns the last [Tenant#metadata] of a member in [#status]. It is empty if that member is
  /// unreachable or its version sends none. Does not block.
  public String metadata(ClusterStatus.Seen member) {
    if (member.report() == null) {
      return "";
    }
    return member.name().equals(options.name())
        ? tenant.metadata()
        : poller.metadata(member.address());
  }

  private ClusterStatus.Seen seen(String name, String address, Report self) {
    Report report = name.equals(self.name()) ? self : poller.of(address);
    if (report == null) {
      return new ClusterStatus.Seen(name, address, null, poller.failure(address));
    }
    if (!report.cluster().isEmpty()
        && !self.cluster().isEmpty()
        && !report.cluster().equals(self.cluster())) {
      return new ClusterStatus.Seen(
          name,
          address,
          null,
          "it belongs to another cluster, for example after `pinfold cluster recover`");
    }
    String warning = name.equals(self.name()) ? tenant.warning() : poller.warning(address);
    return new ClusterStatus.Seen(
        name, address, report, report.reason().isEmpty() ? warning : report.reason());
  }

  private Report report() {
    Session session = supervisor.session();
    MemberDirectory.Membership self = home.membership();
    String voter = self == null ? "" : self.voter();
    if (session == null) {
      Supervisor.Absence absence = supervisor.absence();
      return new Report(
          options.name(),
          absence.state(),
          absence.reason(),
          home.cluster(),
          voter,
          home.holds(),
          reportedFormat(),
          charter(),
          null);
    }
    Report.State state = session.state();
    String reason = state == Report.State.JOINING ? "it becomes a voter once it has caught up" : "";
    Report.Progress progress = session.progress();
    return new Report(
        options.name(),
        state,
        reason,
        home.cluster(),
        voter,
        Report.Holds.REPLICA,
        reportedFormat(),
        session.charter(),
        progress);
  }

  private int reportedFormat() {
    return Math.min(format, Math.max(tenant.acceptedFormat(), charter().format()));
  }

  private Charter charter() {
    Session session = supervisor.session();
    MemberDirectory.Membership self = home.membership();
    if (session != null) {
      return session.charter();
    }
    return self == null ? new Charter(options.members(), 0, 0) : self.position().charter();
  }

  /// Returns the addresses of the other members, including those that only its peers know.
  private Set<String> others() {
    Set<String> addresses = new HashSet<>(charter().members().values());
    poller
        .in(home.cluster())
        .forEach(other -> addresses.addAll(other.charter().members().values()));
    addresses.remove(options.address());
    return addresses;
  }

  /// A node has many shard replicas, and only their leaders report on the state of their groups.
  private boolean needsNoRecentReports() {
    Session session = supervisor.session();
    return tenant.sharesProcess()
        && session != null
        && session.state() == Report.State.FOLLOWER
        && session.leader() != null
        && !session.group().leads();
  }

  private void returned(Report other) {
    Session session = supervisor.session();
    if (session != null && session.group().voters().containsKey(other.voter())) {
      session.group().reconnect(other.voter());
    }
  }

  private void answer(Topic topic, Link link) {
    switch (topic) {
      case REPORT -> {
        guard.called(link);
        link.send(
            Wire.encode(new PeerPoller.Response(report(), tenant.warning(), tenant.metadata())));
      }
      case TENANT -> tenant.answer(link);
      case TERM, END, JOIN, CHECKPOINT -> session().answer(topic, link);
      case PROBE -> link.close();
    }
  }

  /// Transfers leadership before a shutdown, if this member leads and the others form a majority.
  public void retire() {
    Session session = supervisor.session();
    if (session != null) {
      session.handOver();
    }
  }

  /// Stops the member.
  @Override
  public void close() {
    try (home;
        supervisor;
        dialer;
        poller;
        guard) {
      supervisor.stop();
      unroute.run();
    } catch (IOException e) {
      throw ReplicationErrors.of(e);
    } finally {
      if (ownsPort) {
        port.close();
      }
    }
  }
}
