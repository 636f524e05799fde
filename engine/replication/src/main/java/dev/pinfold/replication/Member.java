package dev.pinfold.replication;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.LinkService;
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

/// One of the processes that keep a database together. A change is acknowledged when a majority has
/// it on its devices.
///
/// ```java
/// try (Member member = new Member(options, tenant)) {
///   member.start();
///   member.leadership().use(database -> database.collection("pins").put("p1", json));
/// }
/// ```
///
/// Safe for use by many threads.
public final class Member implements AutoCloseable {

  /// Who leads, as far as a member knows.
  ///
  /// @param cluster its id
  public record Leader(String name, String address, String cluster, long term) {}

  private final MemberOptions options;
  private final int format;
  private final Tenant tenant;
  private final Home home;
  private final Dialer dialer;
  private final Survey survey;
  private final Supervisor supervisor;

  /// Takes the member's directory.
  ///
  /// @throws ProblemException `directory_in_use`, `unusable_tls_files`, `format_newer`
  public Member(MemberOptions options, Tenant tenant) {
    this(options, tenant, Engine.FORMAT);
  }

  /// @param format the latest that it says it knows
  Member(MemberOptions options, Tenant tenant, int format) {
    GrpcTlsConfig tls = options.tls() == null ? null : options.tls().read();
    this.options = options;
    this.format = format;
    this.tenant = tenant;
    this.dialer = new Dialer(options.name(), tls);
    try {
      this.home = new Home(options.directory(), options.database());
    } catch (IOException e) {
      throw Troubles.of(e);
    }
    this.survey = new Survey(dialer, this::others, this::returned);
    LinkService links = new LinkService(options.listen(), tls, home::cluster, this::answer);
    this.supervisor =
        new Supervisor(new Context(options, format, home, dialer, survey, links), tenant);
  }

  /// Begins to look for the others, and returns.
  ///
  /// @throws ProblemException `cannot_listen`, `member_renamed`
  public void start() {
    Home.Membership self = home.membership();
    if (self != null) {
      String name = Report.nameOf(self.voter());
      String address = self.position().charter().members().get(name);
      if (!name.equals(options.name()) || (address != null && !address.equals(options.address()))) {
        throw Troubles.conflict(
            "member_renamed",
            options.directory()
                + " is that of "
                + name
                + "="
                + address
                + "; under another name or address a member joins with an empty data directory");
      }
    }
    supervisor.start();
    survey.start();
  }

  /// Its tenure as the leader.
  ///
  /// @throws ProblemException `not_leader`
  public Leadership leadership() {
    return session().requireOffice().leadership();
  }

  /// What it can do as the leader.
  ///
  /// @throws ProblemException `not_leader`
  public Administration administration() {
    return session().requireOffice().administration();
  }

  private Session session() {
    Session session = supervisor.session();
    if (session == null) {
      throw Troubles.notLeader();
    }
    return session;
  }

  /// Who leads; null if nobody is known to. A member that is out knows it, too.
  public @Nullable Leader leader() {
    Session session = supervisor.session();
    if (session != null && session.state() != Report.State.JOINING) {
      return session.leader();
    }
    Report other = survey.leader(home.cluster());
    // Who has a database of its own does not answer from another one.
    if (other == null || home.holds() == Report.Holds.DATABASE) {
      return null;
    }
    return new Leader(
        other.name(),
        Objects.requireNonNull(other.charter().members().get(other.name())),
        other.cluster(),
        other.term());
  }

  /// Opens a link to the leader's tenant.
  public Link open(Leader leader) {
    return dialer.open(leader.address(), Topic.TENANT, leader.cluster());
  }

  /// Whether a leader says within a second that it still leads.
  public boolean stillLeads(Leader leader) {
    try (Link link = dialer.open(leader.address(), Topic.END, leader.cluster())) {
      return link.poll(Readership.PATIENCE) != null;
    } catch (ProblemException _) {
      return false;
    }
  }

  /// How all members are, as of the last second. It waits for nobody.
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

  private ClusterStatus.Seen seen(String name, String address, Report self) {
    Report report = name.equals(self.name()) ? self : survey.of(address);
    if (report == null) {
      return new ClusterStatus.Seen(name, address, null, survey.failure(address));
    }
    if (!report.cluster().isEmpty()
        && !self.cluster().isEmpty()
        && !report.cluster().equals(self.cluster())) {
      return new ClusterStatus.Seen(
          name, address, null, "it belongs to another cluster, as after a recovery");
    }
    return new ClusterStatus.Seen(name, address, report, report.reason());
  }

  private Report report() {
    Session session = supervisor.session();
    Home.Membership self = home.membership();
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
          format,
          charter(),
          null);
    }
    Report.State state = session.state();
    String reason = state == Report.State.JOINING ? "it gets its vote when it has caught up" : "";
    Report.Progress progress = session.progress();
    return new Report(
        options.name(),
        state,
        reason,
        home.cluster(),
        voter,
        Report.Holds.REPLICA,
        format,
        session.charter(),
        progress);
  }

  private Charter charter() {
    Session session = supervisor.session();
    Home.Membership self = home.membership();
    if (session != null) {
      return session.charter();
    }
    return self == null ? new Charter(options.members(), 0, 0) : self.position().charter();
  }

  /// The addresses of the members that it knows of, and that those know of.
  private Set<String> others() {
    Set<String> addresses = new HashSet<>(charter().members().values());
    survey
        .in(home.cluster())
        .forEach(other -> addresses.addAll(other.charter().members().values()));
    addresses.remove(options.address());
    return addresses;
  }

  private void returned(Report other) {
    Session session = supervisor.session();
    if (session != null && session.group().voters().containsKey(other.voter())) {
      session.group().reconnect(other.voter());
    }
  }

  private void answer(Topic topic, Link link) {
    switch (topic) {
      case REPORT -> link.send(Wire.encode(report()));
      case TENANT -> tenant.answer(link);
      case TERM, END, JOIN, CHECKPOINT -> session().answer(topic, link);
    }
  }

  /// Hands the lead on before a stop, if it has it and the others can go on alone.
  public void retire() {
    Session session = supervisor.session();
    if (session != null) {
      session.handOver();
    }
  }

  /// Leaves the group.
  @Override
  public void close() {
    try (home;
        supervisor;
        dialer;
        survey) {
      supervisor.stop();
    } catch (IOException e) {
      throw Troubles.of(e);
    }
  }
}
