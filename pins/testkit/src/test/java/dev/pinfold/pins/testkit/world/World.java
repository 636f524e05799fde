package dev.pinfold.pins.testkit.world;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.PinService.Imported;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Sweeps;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.testkit.MemoryRegistry;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.pins.testkit.SettableClock;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A deterministic simulation of a server, its peers and its owners, with injected peer faults. The
/// seed determines the clock and all randomness, and there are no threads. [Judge] checks every
/// change.
final class World {

  /// Opens a store.
  interface Opening extends BiFunction<PinRules, Clock, PinStore> {}

  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final Duration TICK = Duration.ofSeconds(10);
  private static final RetryPolicy RETRIES =
      new RetryPolicy(Duration.ofSeconds(10), Duration.ofSeconds(40), 4);
  private static final int PEERS_MAX = 6;
  private static final int PINS = 8;
  private static final int STORY_MAX = 60;

  /// Ticks for which an owner's own node offers what it asks for, at least until that is pinned.
  private static final int OFFERED = 30;

  /// Ticks in which all that was begun can end: retries, lost peers, leases.
  private static final int CALM = 60;

  private final long seed;
  private final boolean telling;
  private final Random random;
  private final SecureRandom ids;
  final SettableClock clock = new SettableClock(START);
  final PinStore store;
  private final Registry registry = new MemoryRegistry();
  private final ServiceSettings settings;
  private final List<Owner> owners =
      IntStream.rangeClosed(1, 3)
          .mapToObj(n -> new Owner(n, "owner" + n, Quota.UNLIMITED, false, false, START))
          .toList();
  private final TreeMap<String, SimulatedPeer> peers = new TreeMap<>();
  private final Map<Cid, Integer> wishes = new HashMap<>();
  private final Map<Cid, Integer> served = new HashMap<>();
  private final Map<Cid, Set<String>> imported = new HashMap<>();
  private final Deque<String> story = new ArrayDeque<>();
  final Judge judge = new Judge(this);
  private Server server;
  private int tick;
  private int joined;

  /// The services of a process.
  record Server(
      PinService service, Peers peers, Sweeps sweeps, PeerWork work, Housekeeping house) {}

  /// @param telling whether steps are kept for the message of a failure
  World(long seed, Opening opening, boolean telling) {
    this.seed = seed;
    this.telling = telling;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.ids = new SeededRandom(seed);
    this.store = opening.apply(new PinRules(RETRIES), clock);
    this.settings =
        new ServiceSettings(
            -1,
            -1,
            List.of(),
            TICK,
            random.nextInt(3) == 0 ? Duration.ZERO : TICK.multipliedBy(6),
            TICK.multipliedBy(3),
            Duration.ofDays(7));
    this.server = serve();
  }

  /// Ids of requests from the seed.
  private static final class SeededRandom extends SecureRandom {
    private static final long serialVersionUID = 1L;
    private final Random random;

    SeededRandom(long seed) {
      this.random = new Random(seed);
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }
  }

  private Server serve() {
    Peers known = new Peers(registry, settings, clock);
    PinService service = new PinService(store, known, settings, clock, ids);
    Sweeps sweeps = new Sweeps(service, known, registry);
    return new Server(
        service,
        known,
        sweeps,
        new PeerWork(service, known, sweeps, new RestoreMark(registry), settings, clock),
        new Housekeeping(service, known, sweeps, settings, clock));
  }

  /// Returns false if the agents are of a release that does not guard the disk.
  boolean guardsDisks() {
    return seed % 2 != 0;
  }

  Server server() {
    return server;
  }

  // ---- the course of things

  /// Lets so many things happen, then lets trouble end.
  void run(int steps) {
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      join();
    }
    for (int i = 0; i < steps; i++) {
      happen();
      pass(random.nextInt(8) == 0 ? 12 : 1 + random.nextInt(2));
    }
    story(() -> "trouble ends");
    for (SimulatedPeer peer : peers.values()) {
      peer.failures = 0;
      peer.slow = false;
      if (peer.back != null) {
        comeBack(peer);
      }
    }
    pass(CALM / 4);
    // Peers that have left for good can suspend reallocation until the operator overrides it.
    server.sweeps().reconciler().modes().resumeRepairs();
    for (Pin pin : store.page(null, 10_000)) {
      server.service().recover(pin.cid(), null);
    }
    pass(CALM);
    if (store.page(null, 10_000).stream()
        .anyMatch(pin -> pin.allocations().stream().anyMatch(id -> peer(id) == null))) {
      // A peer that an import has named is awaited for an hour.
      pass((int) Duration.ofHours(1).dividedBy(TICK));
    }
    judge.settled();
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      tick++;
      clock.advance(TICK);
      for (SimulatedPeer peer : List.copyOf(peers.values())) {
        if (!peer.up && peer.back != null && peer.back <= tick) {
          comeBack(peer);
        }
        if (peer.up) {
          peer.live();
        }
      }
      keepHouse();
    }
  }

  private void keepHouse() {
    boolean more = true;
    while (more) {
      more = server.house().round();
      judge.observe(Cause.TIME);
    }
  }

  private void comeBack(SimulatedPeer peer) {
    if (random.nextInt(5) == 0) {
      story(() -> peer.id + " comes back without its data");
      peer.loseData();
    } else {
      story(() -> peer.id + " comes back");
    }
    peer.start();
  }

  private void happen() {
    switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 -> want();
      case 5 -> release();
      case 6 -> update();
      case 7 -> restore();
      case 8 -> crowd();
      case 9 -> join();
      case 10, 11, 12, 13 -> leave();
      case 14 -> remove();
      case 15, 16 -> room();
      case 17 -> fail();
      case 18 -> {
        story(() -> "the server restarts");
        server = serve();
      }
      case 19 -> recover();
      default -> {}
    }
    judge.observe(Cause.WISH);
  }

  // ---- owners

  private Owner owner() {
    return owners.get(random.nextInt(owners.size()));
  }

  private Cid cid() {
    return Samples.v1(random.nextInt(PINS));
  }

  private PinSpec spec() {
    int min = 1 + random.nextInt(3);
    PinSpec.Builder spec =
        switch (random.nextInt(4)) {
          case 0 -> Samples.EVERYWHERE.toBuilder();
          case 1 -> Samples.some(min, min).toBuilder();
          default -> Samples.some(min, min + 1 + random.nextInt(2)).toBuilder();
        };
    if (random.nextInt(5) == 0) {
      spec.userAllocations(List.of("p" + (1 + random.nextInt(joined))));
    }
    if (random.nextInt(12) == 0) {
      spec.expireAt(clock.instant().plus(TICK.multipliedBy(1 + random.nextInt(60))));
    }
    return spec.priority(Priority.values()[random.nextInt(4)]).build();
  }

  private static String factors(PinSpec spec) {
    return spec.replicationMin() + ".." + spec.replicationMax() + " " + spec.userAllocations();
  }

  private void want() {
    want(owner(), cid(), spec());
  }

  private void want(Owner owner, Cid cid, PinSpec spec) {
    story(() -> owner.name() + " wants " + name(cid) + " on " + factors(spec));
    wishes.put(cid, tick);
    boolean keyed = random.nextInt(4) > 0;
    tell(server.service().want(owner, List.of(Wish.of(cid, spec, keyed))));
  }

  private void tell(Collection<Outcome> outcomes) {
    for (Outcome outcome : outcomes) {
      if (outcome instanceof Outcome.Refused refused) {
        story(() -> "  refused: " + refused.problem().code());
      }
    }
  }

  private void release() {
    Owner owner = owner();
    Cid cid = cid();
    story(() -> owner.name() + " releases " + name(cid));
    wishes.put(cid, tick);
    tell(server.service().release(owner, List.of(Withdrawal.of(cid))));
  }

  private void update() {
    Cid from = cid();
    Cid to = cid();
    Owner owner = owner();
    story(() -> owner.name() + " updates " + name(from) + " to " + name(to));
    wishes.put(to, tick);
    PinSpec spec = PinSpec.DEFAULT.toBuilder().pinUpdate(from).build();
    tell(server.service().want(owner, List.of(Wish.of(to, spec, true))));
  }

  /// Imports pins with the peers of another cluster, with some of these, or with none.
  private void restore() {
    List<Imported> pins = new ArrayList<>();
    Set<Cid> chosen = new HashSet<>();
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      Cid cid = cid();
      if (chosen.add(cid)) {
        PinSpec spec = spec();
        List<String> on =
            spec.replicationMin() < 0 || random.nextBoolean()
                ? List.of()
                : List.of("p" + (1 + random.nextInt(joined + 1)));
        story(() -> "an import has " + name(cid) + " on " + factors(spec) + ", allocated " + on);
        wishes.put(cid, tick);
        imported.computeIfAbsent(cid, _ -> new HashSet<>()).addAll(on);
        pins.add(new Imported(cid, spec, START, on));
      }
    }
    tell(server.service().restore(owner(), pins));
  }

  /// Many small pins at once: like peers share them.
  private void crowd() {
    List<String> like = new ArrayList<>();
    Peers known = server.peers();
    for (Peer peer : known.all()) {
      if (Judge.isAble(known, peer) && peer.freeBytes() == SimulatedPeer.ROOMY) {
        like.add(peer.id());
      }
    }
    Owner owner = owners.getFirst();
    // A CID whose unpin is still queued would return to its former peer.
    List<Wish> crowd =
        IntStream.iterate(100, n -> n + 1)
            .filter(n -> store.pin(Samples.v1(n)) == null)
            .limit(12)
            .mapToObj(n -> Wish.of(Samples.v1(n), Samples.some(1, 1), true))
            .toList();
    story(() -> "a crowd of " + crowd.size() + " pins on 1..1, for " + like);
    Map<String, Long> before = queues(like);
    if (random.nextBoolean()) {
      tell(server.service().want(owner, crowd));
    } else {
      crowd.forEach(wish -> tell(server.service().want(owner, List.of(wish))));
    }
    Map<String, Long> after = queues(like);
    long least = after.values().stream().mapToLong(n -> n).min().orElse(0);
    after.forEach(
        (peer, queue) ->
            judge.check(
                Rule.SPREAD,
                queue.equals(before.get(peer)) || queue <= least + 2,
                () -> "queues were " + before + " and are " + after));
    judge.observe(Cause.WISH);
    tell(
        server
            .service()
            .release(owner, crowd.stream().map(wish -> Withdrawal.of(wish.cid())).toList()));
  }

  private Map<String, Long> queues(List<String> ids) {
    Map<String, Long> queues = new TreeMap<>();
    for (String id : ids) {
      Map<PlacementStatus, Long> counts = store.placementCounts(id);
      queues.put(
          id,
          counts.getOrDefault(PlacementStatus.QUEUED, 0L)
              + counts.getOrDefault(PlacementStatus.PINNING, 0L));
    }
    return queues;
  }

  // ---- operators, and what befalls peers

  private void recover() {
    Cid cid = cid();
    story(() -> "an operator recovers " + name(cid));
    try {
      server.service().recover(cid, null);
    } catch (ProblemException e) {
      story(() -> "  refused: " + e.problem().code());
    }
  }

  private void join() {
    if (peers.size() < PEERS_MAX) {
      SimulatedPeer peer = new SimulatedPeer("p" + ++joined, this);
      peers.put(peer.id, peer);
      story(() -> peer.id + " joins");
      peer.start();
      peer.live();
    }
  }

  private @Nullable SimulatedPeer any() {
    return peers.isEmpty() ? null : List.copyOf(peers.values()).get(random.nextInt(peers.size()));
  }

  private void leave() {
    SimulatedPeer peer = any();
    if (peer != null && peer.up) {
      int ticks = random.nextBoolean() ? 1 + random.nextInt(3) : 4 + random.nextInt(20);
      peer.up = false;
      peer.back = random.nextInt(8) == 0 ? null : Integer.valueOf(tick + ticks);
      story(
          () ->
              peer.id + " leaves " + (peer.back == null ? "for good" : "for " + ticks + " ticks"));
    }
  }

  private void remove() {
    SimulatedPeer peer = any();
    if (peer != null && peers.size() > 1) {
      story(() -> peer.id + " is removed");
      peers.remove(peer.id);
      server.peers().remove(peer.id);
      server.sweeps().removed(peer.id);
    }
  }

  private void room() {
    SimulatedPeer peer = any();
    if (peer != null) {
      long[] rooms = {0, SimulatedPeer.UNKNOWN, SimulatedPeer.ROOMY, SimulatedPeer.ROOMY + 1};
      peer.free = rooms[random.nextInt(rooms.length)];
      story(() -> peer.id + " has room for " + peer.free);
    }
  }

  private void fail() {
    SimulatedPeer peer = any();
    if (peer != null) {
      peer.slow = random.nextBoolean();
      peer.failures = random.nextBoolean() ? 1 : Integer.MAX_VALUE;
      story(() -> peer.id + " fails " + (peer.failures == 1 ? "once" : "always"));
    }
  }

  // ---- what there is

  int tick() {
    return tick;
  }

  int lastWish(Cid cid) {
    return wishes.getOrDefault(cid, 0);
  }

  Collection<SimulatedPeer> peers() {
    return peers.values();
  }

  @Nullable SimulatedPeer peer(String id) {
    return peers.get(id);
  }

  boolean has(String peer, Cid cid) {
    SimulatedPeer found = peers.get(peer);
    return found != null && found.data.contains(cid);
  }

  /// True if an owner's node offers the content, or another living peer.
  boolean canBeFetched(Cid cid, @Nullable SimulatedPeer by) {
    return tick - lastWish(cid) <= OFFERED
        || served.getOrDefault(cid, 0) < lastWish(cid)
        || peers.values().stream()
            .anyMatch(peer -> peer != by && peer.up && peer.data.contains(cid));
  }

  void served(Cid cid) {
    served.put(cid, tick);
  }

  boolean isNamedByImport(Cid cid, String peer) {
    return imported.getOrDefault(cid, Set.of()).contains(peer);
  }

  /// True if others take over from lost peers.
  boolean reallocates() {
    return !settings.reallocateAfter().isZero();
  }

  String name(Cid cid) {
    for (int n = 0; n < 112; n = n == PINS ? 100 : n + 1) {
      if (Samples.v1(n).equals(cid)) {
        return "#" + n;
      }
    }
    return cid.toString();
  }

  String describe(Pin pin) {
    StringBuilder text = new StringBuilder(name(pin.cid()));
    text.append(' ').append(pin.status()).append(' ');
    text.append(pin.replicationMin()).append("..").append(pin.replicationMax()).append(' ');
    text.append(pin.allocations()).append(" {");
    pin.placements()
        .forEach(
            (peer, placement) ->
                text.append(peer)
                    .append(' ')
                    .append(placement.status())
                    .append(placement.due() == null ? "" : "*")
                    .append(' '));
    return text.append('}').toString();
  }

  /// Tells a step, if anybody wants to know.
  void story(Supplier<String> line) {
    if (telling) {
      if (story.size() == STORY_MAX) {
        story.removeFirst();
      }
      story.addLast(tick + " " + line.get());
    }
  }

  /// The seed, and the last steps.
  @Override
  public String toString() {
    return "seed "
        + seed
        + ", reallocate-after "
        + settings.reallocateAfter()
        + "\n"
        + String.join("\n", story);
  }
}
