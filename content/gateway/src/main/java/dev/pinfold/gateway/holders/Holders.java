package dev.pinfold.gateway.holders;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.ProbeBlock;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.hosts.HolderStatus;
import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.hosts.ReadFailure;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The gateways of the peers, in the order in which a request should try them. Each server probes
/// them itself, because an address that one server reaches may mean nothing to another.
///
/// Thread-safe.
public final class Holders implements AutoCloseable {
  private static final Duration REFRESH = Duration.ofMillis(500);

  /// The most holders that are returned for one request.
  private static final int CHOICES_MAX = 16;

  /// The order of preference among the peers with a placement.
  private enum Rank {
    HEALTHY,
    /// The peer is draining or in maintenance.
    LEAVING,
    /// The peer seems to be down. That may be outdated, or true only of its agent.
    SUSPECT,
    /// The peer is fetching or releasing the content, and may have all of it.
    UNSETTLED
  }

  /// A peer as of the last refresh.
  ///
  /// @param holder null if this server may not connect to the peer
  private record Host(@Nullable Holder holder, Rank rank, Supplier<HolderStatus> status) {}

  private record Choice(Holder holder, Rank rank) {}

  private final Peers peers;
  private final PeerGateways gateways;
  private final AddressRule rule;
  private final BlockSearch search = new BlockSearch();
  private final DamageReports damage;
  private final PeriodicTask task = new PeriodicTask("gateway-holders", this::step, REFRESH);
  private final Interval reads;
  private volatile Map<String, PeerGateways.Entry> entries = Map.of();
  private volatile Map<String, Host> hosts = Map.of();

  private Holders(Services services, AddressRule rule, Consumer<ReadFailure> leader) {
    this.peers = services.peers();
    this.gateways = new PeerGateways(services.registry());
    this.rule = rule;
    this.reads = new Interval(services.clock(), services.store().idlePollInterval());
    this.damage = new DamageReports(leader, services.clock());
  }

  /// Reads the peers' addresses and starts to probe them. It never writes to the store.
  ///
  /// @param leader delivers a report of damage to the leader, and throws if it must be repeated
  public static Holders start(Services services, AddressRule rule, Consumer<ReadFailure> leader) {
    Holders holders = new Holders(services, rule, leader);
    holders.damage.start();
    holders.task.startAfter(holders.step());
    return holders;
  }

  /// Returns the gateways of the peers on which any of the pins is placed, best first. Equally good
  /// ones are in random order, which spreads the load of popular content.
  public List<Holder> of(Collection<Pin> pins) {
    Map<String, Host> current = hosts;
    List<Choice> choices = new ArrayList<>();
    for (Pin pin : pins) {
      pin.placements()
          .forEach((peer, placement) ->
              add(choices, current.get(peer), placement.status() == PlacementStatus.PINNED));
    }
    return order(choices, CHOICES_MAX);
  }

  /// Returns gateways for content that needs no stored block, such as an identity CID.
  public List<Holder> any() {
    return all().limit(CHOICES_MAX).toList();
  }

  /// Asks the daemons for a block, and returns one or more that have it, or an empty list.
  ///
  /// @param tried holders to skip, because they have already failed the request
  /// @throws ProblemException `daemon_timeout` if not all daemons could be asked in time
  public List<Holder> search(Cid cid, Collection<Holder> tried) {
    try {
      return search.find(cid, all().filter(holder -> !tried.contains(holder)).toList());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Reports that a holder has returned a block that fails its hash, or cannot read a block of a
  /// confirmed replica, so that its agent checks the replica. It never blocks or throws.
  ///
  /// @param pins the pins of the requested root; may be empty
  public void reportDamage(Holder holder, List<Pin> pins, Cid block) {
    damage.add(holder.peer(), pins, block);
  }

  /// Returns the state of every peer's gateway, sorted by peer id.
  public List<HolderStatus> statuses() {
    return hosts.values().stream().map(host -> host.status().get()).toList();
  }

  /// Returns the live peers whose gateways need the operator's attention.
  public List<HolderStatus> unusable() {
    return statuses().stream()
        .filter(
            status -> !status.reason().isEmpty() && peers.outages().reason(status.peer()) == null)
        .toList();
  }

  private Stream<Holder> all() {
    List<Choice> choices = new ArrayList<>();
    hosts.values().forEach(host -> add(choices, host, true));
    return order(choices, choices.size()).stream();
  }

  private static void add(List<Choice> choices, @Nullable Host host, boolean pinned) {
    if (host != null && host.holder() != null) {
      Holder holder = host.holder();
      Rank rank = holder.isSuspect() ? Rank.SUSPECT : host.rank();
      choices.add(new Choice(holder, pinned ? rank : Rank.UNSETTLED));
    }
  }

  private static List<Holder> order(List<Choice> choices, int limit) {
    Collections.shuffle(choices, ThreadLocalRandom.current());
    choices.sort(Comparator.comparing(Choice::rank));
    List<Holder> usable = verified(choices, limit);
    if (usable.isEmpty()) {
      awaitFirstProbes(choices);
      return verified(choices, limit);
    }
    return usable;
  }

  private static List<Holder> verified(List<Choice> choices, int limit) {
    Set<Holder> usable = new LinkedHashSet<>();
    for (Choice choice : choices) {
      if (usable.size() < limit && choice.holder().isVerified()) {
        usable.add(choice.holder());
      }
    }
    return List.copyOf(usable);
  }

  /// Keeps a server that has just started from rejecting requests.
  private static void awaitFirstProbes(List<Choice> choices) {
    Deadline deadline = Deadline.in(Holder.PROBE_TIMEOUT);
    try {
      for (Choice choice : choices) {
        choice.holder().awaitFirstProbe(deadline);
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static ProblemException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The server is shutting down."),
        cause);
  }

  private Duration step() {
    if (reads.isDue()) {
      refresh();
    } else {
      apply();
    }
    // A larger fleet is read less often, which limits the records read per second.
    return REFRESH.plusMillis(hosts.size());
  }

  /// Applies the stored addresses and settings now, and starts the probes that are due.
  public synchronized void refresh() {
    if (!task.isStopped()) {
      entries = gateways.all();
      reads.restart();
      apply();
    }
  }

  private synchronized void apply() {
    if (task.isStopped()) {
      return;
    }
    Map<String, Host> next = new LinkedHashMap<>();
    for (Peer peer : peers.all()) {
      next.put(peer.id(), host(peer, entries.getOrDefault(peer.id(), PeerGateways.Entry.NONE)));
    }
    replace(next);
  }

  private synchronized void replace(Map<String, Host> next) {
    Set<Holder> obsolete = new HashSet<>(holders());
    hosts = next;
    for (Holder holder : holders()) {
      obsolete.remove(holder);
      holder.probeIfDue();
    }
    obsolete.forEach(Holder::close);
  }

  private List<Holder> holders() {
    return hosts.values().stream().flatMap(host -> Stream.ofNullable(host.holder())).toList();
  }

  private Host host(Peer peer, PeerGateways.Entry entry) {
    if (entry.disabled()) {
      return unusable(peer, HolderStatus.State.DISABLED, null, "");
    }
    boolean approved = !entry.approved().isEmpty();
    AddressRule.Verdict verdict =
        approved
            ? new AddressRule.Verdict(URI.create(entry.approved()), "")
            : judge(peer, entry.report());
    URI url = verdict.url();
    if (url == null || !verdict.isAccepted()) {
      return unusable(
          peer,
          url == null ? HolderStatus.State.NO_ADDRESS : HolderStatus.State.NEEDS_APPROVAL,
          url,
          verdict.obstacle());
    }
    Holder holder = holder(peer.id(), url, probeBlock(peer, entry.report()));
    holder.update(entry.report().noFetch(), peers.confirmations());
    return new Host(holder, rank(peer), () -> holder.status(approved));
  }

  /// Accepts an address only if a successful probe would prove that it is the agent's own daemon.
  private AddressRule.Verdict judge(Peer peer, PeerGateways.Report report) {
    AddressRule.Verdict verdict = rule.judge(report, peer.ipfsAddresses());
    if (verdict.isAccepted() && peers.sharesDaemon(peer.id())) {
      return new AddressRule.Verdict(verdict.url(), "the agent reports the daemon of another peer");
    }
    if (verdict.isAccepted()
        && Boolean.FALSE.equals(report.probeNamesPeer())
        && !peer.id().equals(peer.ipfsId())) {
      return new AddressRule.Verdict(
          verdict.url(), "the agent cannot prove that this is its daemon; upgrade the agent");
    }
    return verdict;
  }

  private static ProbeBlock probeBlock(Peer peer, PeerGateways.Report report) {
    // An agent that reports no gateway stores no probe block.
    if (report.listen().isEmpty()) {
      return ProbeBlock.INLINE;
    }
    return ProbeBlock.of(
        Boolean.TRUE.equals(report.probeNamesPeer()) ? peer.id() : peer.ipfsId(), peer.ipfsId());
  }

  private Holder holder(String peer, URI url, ProbeBlock block) {
    Host last = hosts.get(peer);
    Holder known = last == null ? null : last.holder();
    return known != null && known.isSame(url, block)
        ? known
        : new Holder(peer, url, block, peers.confirmations());
  }

  private Rank rank(Peer peer) {
    if (!peers.isAlive(peer) || !peer.error().isEmpty()) {
      return Rank.SUSPECT;
    }
    return switch (peers.mode(peer.id())) {
      case ACTIVE, CORDONED -> Rank.HEALTHY;
      case DRAINING, MAINTENANCE -> Rank.LEAVING;
    };
  }

  private static Host unusable(
      Peer peer, HolderStatus.State state, @Nullable URI url, String reason) {
    return new Host(
        null,
        Rank.SUSPECT,
        () -> new HolderStatus(peer.id(), state, Objects.toString(url, ""), false, false, reason));
  }

  @Override
  public void close() {
    task.finish();
    damage.close();
    replace(Map.of());
  }
}
