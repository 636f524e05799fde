package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Throttle;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.PinWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reallocates pins when the set of peers changes. A sweep for a peer that is lost, removed, back
/// or newly confirmed reads only that peer's pins. The other sweeps scan all pins.
///
/// A new peer is assigned the pins that all peers should hold and the pins with too few peers.
/// Other peers take over if a lost or removed peer leaves a pin with too few replicas. The return
/// of a peer starts a sweep only if some pin was short of peers in the meantime. The end of the
/// `JoinGracePeriod` also starts one.
///
/// One sweep runs at a time. Its progress is persisted, so it resumes after a restart. Peers that
/// join together share one sweep.
///
/// Thread-safe.
public final class Sweeps {

  private static final String VERSION = "2";

  /// The mark and the subject of the sweep that only corrects the sizes of direct requests.
  private static final String DIRECT = "direct";

  private static final int PAGE = 500;
  private static final int SWEEPS_MAX = 20_000;

  /// The start of the id of a sweep for several new peers. It sorts before the sweeps that wait for
  /// it.
  private static final String MERGED = Reason.JOINED + "  merged ";

  /// The subject of the sweep at the end of the join grace period.
  private static final String GRACE_OVER = "grace period";

  /// A throttled scan uses a tenth of one thread.
  private static final int REST_FACTOR = 9;

  /// Limits the delay of the other tasks on the same thread.
  private static final Duration REST_MAX = Duration.ofMillis(50);

  private static final JsonMapper JSON = new JsonMapper();

  private final PinStore store;
  private final PinWriter writer;
  private final Peers peers;
  private final Registry registry;

  /// Whether peers are recorded as lost, as far as that was looked up.
  private final Map<String, Boolean> lost = new ConcurrentHashMap<>();

  /// Caches the records of the kind [RecordKind#SWEPT_CONFIRMATIONS].
  private final Map<String, Instant> confirmed = new ConcurrentHashMap<>();

  /// The [Progress#run] for which this server last read the peers.
  private String refreshedFor = "";

  private volatile boolean switched;

  /// Whether the pins are known to follow the rules of this version.
  private boolean current;

  private volatile int pending;

  public Sweeps(PinService service, Peers peers, Registry registry) {
    PinService.Wiring wiring = service.wiring();
    this.store = wiring.store();
    this.writer = wiring.writer();
    this.peers = peers;
    this.registry = registry;
  }

  /// Reasons for a sweep.
  private enum Reason {
    JOINED,
    LOST,
    REMOVED,
    /// A peer has returned or confirmed its replicas, or the join grace period has ended.
    SHORT,
    /// The pins were stored under other rules.
    RULES,
    /// Work is due by a clock that was ahead.
    CLOCK;

    static Reason of(String id) {
      return valueOf(id.substring(0, id.indexOf(' ')));
    }
  }

  /// Returns whether a sweep is known to have pins to repair.
  private static boolean isUrgent(String id) {
    return switch (Reason.of(id)) {
      case LOST, REMOVED, CLOCK -> true;
      case SHORT -> subject(id).isEmpty();
      case JOINED, RULES -> false;
    };
  }

  private static String subject(String id) {
    return id.substring(id.indexOf(' ') + 1);
  }

  /// Returns whether a sweep concerns only the pins of the peer that is its subject.
  private static boolean isByPeer(String id) {
    return switch (Reason.of(id)) {
      case LOST, REMOVED -> true;
      case SHORT -> Peer.isId(subject(id));
      case JOINED, RULES, CLOCK -> false;
    };
  }

  /// The result of one step.
  enum Step {
    /// There is no sweep, or its page must be retried later.
    IDLE,
    /// The page needed no change, and no urgent sweep is running or waiting.
    SCANNED,
    /// The next step should follow immediately.
    BUSY
  }

  /// Returns the number of running and waiting sweeps, as of the last step.
  public int pending() {
    return pending;
  }

  void joined(String peer) {
    if (store.placementCounts(peer).values().stream().anyMatch(count -> count > 0)) {
      peers.gracePeriod().expect();
    }
    beginTwice(Reason.JOINED, peer);
  }

  /// Starts a sweep for a peer that was permanently removed.
  public void removed(String peer) {
    beginTwice(Reason.REMOVED, peer);
    RecordKind.SWEPT_CONFIRMATIONS.remove(registry, peer);
    confirmed.remove(peer);
  }

  /// Compares the pins of one peer with their policy, for example because the peer is full.
  public void visitPeer(String peer) {
    beginTwice(Reason.SHORT, peer);
  }

  /// Compares the pins of one owner with their policy.
  public void visitOwner(int owner) {
    beginTwice(Reason.SHORT, "owner " + owner);
  }

  /// Compares all pins with their policy.
  public void visitAll() {
    beginTwice(Reason.SHORT, "all pins");
  }

  /// Restarts all sweeps, because the new store lists a peer's pins in another order.
  void storeSwitched() {
    switched = true;
  }

  /// @param now the time by the right clock
  void clockSetBack(Instant now) {
    begin(Reason.CLOCK, now.toString());
  }

  /// @param about a peer, a time, [#GRACE_OVER] or empty
  private void begin(Reason reason, String about) {
    RecordKind.SWEEPS.put(registry, reason + " " + about, Progress.start().encode());
  }

  /// Starts a sweep now, and restarts it once all servers know its cause. Until then, they can
  /// allocate pins behind its cursor by their outdated view of the peers.
  private void beginTwice(Reason reason, String about) {
    RecordKind.SWEEP_REPEATS.put(registry, reason + " " + about, encode(peers.now()));
    begin(reason, about);
  }

  /// Restarts the sweeps whose causes all servers have read by now.
  void repeatDue() {
    RecordKind.SWEEP_REPEATS.forEach(
        registry,
        (id, started) -> {
          if (peers.isKnownToAllServers(
              Instant.ofEpochMilli(Long.parseLong(new String(started, StandardCharsets.UTF_8))))) {
            begin(Reason.of(id), subject(id));
            RecordKind.SWEEP_REPEATS.update(
                registry, id, stored -> Arrays.equals(stored, started) ? null : stored);
          }
        });
  }

  private static byte[] encode(Instant time) {
    return Long.toString(time.toEpochMilli()).getBytes(StandardCharsets.UTF_8);
  }

  /// Starts sweeps for the peers that were lost, have returned or have confirmed their replicas
  /// since the last call.
  void findLost() {
    List<Peer> all = peers.all();
    for (Peer peer : all) {
      boolean isLost = peers.isLost(peer);
      boolean wasLost =
          lost.computeIfAbsent(peer.id(), id -> RecordKind.LOST.get(registry, id) != null);
      if (isLost && !wasLost) {
        beginTwice(Reason.LOST, peer.id());
        RecordKind.LOST.put(registry, peer.id(), "{}".getBytes(StandardCharsets.UTF_8));
      } else if (!isLost && wasLost) {
        beginTwice(Reason.SHORT, peer.id());
        RecordKind.LOST.remove(registry, peer.id());
      }
      lost.put(peer.id(), isLost);
      findConfirmed(peer);
      if (peers.takeReappeared(peer.id())) {
        // The peer's own server may have seen no outage, so that no confirmation follows.
        begin(Reason.SHORT, peer.id());
      }
    }
    lost.keySet().retainAll(all.stream().map(Peer::id).collect(Collectors.toSet()));
  }

  /// Starts a sweep for the surplus replicas that were waiting for a peer's confirmation.
  private void findConfirmed(Peer peer) {
    Instant time = peers.host(peer).confirmed();
    if (time == null
        || time.equals(confirmed.get(peer.id()))
        || !peers.isKnownToAllServers(time)
        || !peers.confirmations().isLive(peer.id())) {
      return;
    }
    byte[] mark = encode(time);
    if (!Arrays.equals(mark, RecordKind.SWEPT_CONFIRMATIONS.get(registry, peer.id()))) {
      if (store.placementCounts(peer.id()).getOrDefault(PlacementStatus.PINNED, 0L) > 0) {
        begin(Reason.SHORT, peer.id());
      }
      RecordKind.SWEPT_CONFIRMATIONS.put(registry, peer.id(), mark);
    }
    confirmed.put(peer.id(), time);
  }

  /// Continues a sweep by one page, and rests if the page needed no change. Most sweeps change few
  /// pins, and at full speed they would take a core from the requests for minutes.
  ///
  /// @return whether there was anything to do
  boolean step() {
    Throttle throttle = new Throttle(REST_FACTOR, REST_MAX);
    Step step = advance();
    if (step == Step.SCANNED) {
      throttle.rest();
    }
    return step != Step.IDLE;
  }

  synchronized Step advance() {
    if (switched) {
      RecordKind.SWEEPS.forEach(
          registry, (id, _) -> RecordKind.SWEEPS.put(registry, id, Progress.start().encode()));
      switched = false;
    }
    beginShort();
    beginRules();
    peers.gracePeriod().whenOver(() -> begin(Reason.SHORT, GRACE_OVER));
    SortedMap<String, byte[]> all = RecordKind.SWEEPS.list(registry, "", SWEEPS_MAX);
    if (mergeJoined(all.keySet())) {
      all = RecordKind.SWEEPS.list(registry, "", SWEEPS_MAX);
    }
    pending = all.size();
    // The repairs after a loss do not wait for a scan of all pins.
    Map.Entry<String, byte[]> first =
        all.entrySet().stream()
            .filter(sweep -> isUrgent(sweep.getKey()) && isByPeer(sweep.getKey()))
            .findFirst()
            .orElse(all.firstEntry());
    if (first == null) {
      return Step.IDLE;
    }
    Step step = sweepPage(first.getKey(), Progress.decode(first.getValue()));
    return step == Step.SCANNED && all.keySet().stream().anyMatch(Sweeps::isUrgent)
        ? Step.BUSY
        : step;
  }

  /// Replaces the sweeps of several new peers by one, and returns whether it did. A merged sweep is
  /// never restarted, so a peer that keeps returning cannot prevent it from finishing.
  private boolean mergeJoined(Set<String> ids) {
    List<String> joined = ids.stream().filter(id -> Reason.of(id) == Reason.JOINED).toList();
    if (joined.size() < 2 || joined.stream().anyMatch(id -> id.startsWith(MERGED))) {
      return false;
    }

    // The id is new, because another server may be about to remove the previous merged sweep.
    RecordKind.SWEEPS.put(registry, MERGED + UUID.randomUUID(), Progress.start().encode());
    joined.forEach(id -> RecordKind.SWEEPS.remove(registry, id));
    return true;
  }

  /// One sweep does for all peers that are back; for those that return meanwhile, there is another.
  private void beginShort() {
    if (RecordKind.SWEEPS.get(registry, Reason.SHORT + " ") == null && peers.takeReturned()) {
      beginTwice(Reason.SHORT, "");
    }
  }

  private void beginRules() {
    if (!current) {
      if (RecordKind.RULES.get(registry, VERSION) == null) {
        begin(Reason.RULES, "");
        markRules();
      } else if (RecordKind.RULES.get(registry, DIRECT) == null) {
        begin(Reason.RULES, DIRECT);
        markRules();
      }
      current = true;
    }
  }

  /// Notes that no pin needs a sweep for the rules of this version, as in a new store.
  public void markRules() {
    for (String mark : List.of(VERSION, DIRECT)) {
      RecordKind.RULES.put(registry, mark, "{}".getBytes(StandardCharsets.UTF_8));
    }
  }

  private Step sweepPage(String id, Progress progress) {
    Reason reason = Reason.of(id);
    String about = subject(id);
    if (!progress.run().equals(refreshedFor)) {
      // Another server may have started the sweep for a change that this one has not read yet.
      peers.refresh();
      refreshedFor = progress.run();
    }
    PinStore.PinPage page =
        isByPeer(id)
            ? store.placed(about, PinDigests.allBuckets(), cursor(progress.placed()), PAGE)
            : scan(cursor(progress.after()));
    // The sweep may be of another server, for a peer that has joined there.
    peers.gracePeriod().refresh();
    List<String> joined =
        id.startsWith(MERGED) ? peers.all().stream().map(Peer::id).toList() : List.of(about);
    // A peer that has rejoined keeps its placements, or nothing would ever unpin them.
    String removed = reason == Reason.REMOVED && peers.find(about) == null ? about : null;
    List<Submission> changes = new ArrayList<>();
    for (Pin pin : page.pins()) {
      if (reason == Reason.SHORT && hasRegainedSource(pin)) {
        changes.add(Submission.of(new Command.Recover(pin.cid(), null)));
      }
      if (reason == Reason.RULES && DirectRules.lacksBlockSize(pin)) {
        changes.add(Submission.of(SizeRules.measure(pin.cid(), PinMode.DIRECT, 0)));
      } else if (reason == Reason.RULES
          && DirectRules.mayHaveBeenRecursive(
              pin, () -> store.events(pin.cid(), PinImage.EVENTS_MAX))) {
        changes.add(Submission.of(SizeRules.narrow(pin.cid())));
      }
      if (concerns(reason, about, joined, pin)) {
        changes.add(Submission.of(new Command.Assign(pin.cid(), peers.allocator(), removed, null)));
      }
    }
    if (writer.apply(changes).stream().anyMatch(Sweeps::isOpen)) {
      // The page is repeated: changes that were made have no effect then.
      return Step.IDLE;
    }
    String next = page.next();
    byte[] advanced = next == null ? null : progress.at(next, isByPeer(id)).encode();
    // A sweep that was restarted meanwhile keeps its new position.
    RecordKind.SWEEPS.update(
        registry,
        id,
        stored -> stored != null && Progress.decode(stored).equals(progress) ? advanced : stored);
    return changes.isEmpty() ? Step.SCANNED : Step.BUSY;
  }

  private static @Nullable Cid cursor(String stored) {
    return stored.isEmpty() ? null : Cid.parse(stored);
  }

  private PinStore.PinPage scan(@Nullable Cid after) {
    List<Pin> pins = PinBatches.page(store, after, PAGE);
    boolean more = !pins.isEmpty() && !store.page(pins.getLast().cid(), 1).isEmpty();
    return new PinStore.PinPage(pins, more ? pins.getLast().cid().toString() : null);
  }

  /// Returns whether a fetch of a pin failed before any of its live holders had returned.
  private boolean hasRegainedSource(Pin pin) {
    Confirmations confirmations = peers.confirmations();
    Optional<Instant> available =
        pin.placements().entrySet().stream()
            .filter(
                entry ->
                    entry.getValue().status() == PlacementStatus.PINNED
                        && confirmations.isLive(entry.getKey()))
            .flatMap(entry -> Stream.ofNullable(peers.find(entry.getKey())))
            .map(holder -> peers.host(holder).since())
            .min(Instant::compareTo);
    return available.isPresent()
        && pin.placements().values().stream()
            .anyMatch(
                other ->
                    other.status() == PlacementStatus.FAILED
                        && other.observed().isBefore(available.get()));
  }

  private static boolean lacks(String peer, Pin pin) {
    Placement placement = pin.placements().get(peer);
    return placement == null || placement.status().intent() == PinIntent.RELEASED;
  }

  /// @param joined the peers that may be new, if the reason is [Reason#JOINED]
  private boolean concerns(Reason reason, String about, List<String> joined, Pin pin) {
    return switch (reason) {
      case JOINED ->
          !pin.isReleased()
              && (pin.replicationMin() < 0
                  ? joined.stream().anyMatch(peer -> lacks(peer, pin))
                  : isUneven(pin));
      case LOST, SHORT -> isUneven(pin);
      case REMOVED -> pin.placements().containsKey(about) || isUneven(pin);
      case CLOCK -> {
        Instant now = Instant.parse(about);
        yield pin.placements().values().stream().anyMatch(each -> each.isAhead(now));
      }
      case RULES ->
          !about.equals(DIRECT)
              && !pin.isReleased()
              && (pin.status() != PinStatus.PINNED || isUneven(pin));
    };
  }

  /// True if the pin is on more or fewer peers than it should be, or on too few that are there.
  private boolean isUneven(Pin pin) {
    return !pin.isReleased()
        && !pin.isSharded()
        && pin.replicationMin() > 0
        && (pin.allocations().size() != pin.replicationMax()
            || pin.allocations().stream().filter(peers::isKept).count() < pin.replicationMin());
  }

  /// True if a change has yet to be made: it met contention, or its outcome is unknown.
  private static boolean isOpen(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _, Outcome.Stale _ -> false;
      case Outcome.Refused(Problem problem) -> problem.kind() == Problem.Kind.BUSY;
      case Outcome.Unknown _ -> true;
    };
  }

  /// Progress of a sweep.
  ///
  /// @param run changes when the sweep is restarted
  /// @param after the cursor of a scan of all pins, or empty
  /// @param placed the cursor in a peer's pins, or empty. Earlier releases scan all pins for every
  ///     sweep, in another order, and ignore this field
  private record Progress(String run, String after, String placed) {

    static Progress start() {
      return new Progress(UUID.randomUUID().toString(), "", "");
    }

    Progress at(String cursor, boolean byPeer) {
      return byPeer ? new Progress(run, "", cursor) : new Progress(run, cursor, "");
    }

    byte[] encode() {
      return JSON.createObjectNode()
          .put("run", run)
          .put("after", after)
          .put("placed", placed)
          .toString()
          .getBytes(StandardCharsets.UTF_8);
    }

    static Progress decode(byte[] json) {
      try {
        JsonNode node = JSON.readTree(json);
        return new Progress(
            node.path("run").asText(), node.path("after").asText(), node.path("placed").asText());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
