package dev.pinfold.pins.testkit;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.ActorRules;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RequestEventRules;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An in-memory store with the operations that the service needs. It never forgets an idempotency
/// key, and does not detect its reuse for another command. Not thread-safe.
public final class MemoryPinStore implements MovablePinStore {

  private final PinRules rules;
  private final Clock clock;
  private final TreeMap<Cid, Pin> pins = new TreeMap<>();
  private final Map<RequestId, PinRequest> requests = new TreeMap<>();
  private final TreeMap<Long, PinChange> changes = new TreeMap<>();
  private final Map<Long, List<RequestEvent>> requestEvents = new HashMap<>();
  private final Map<Cid, List<PinEvent>> events = new TreeMap<>();
  private final Map<OwnerDay, UsageChange> usageChanges = new HashMap<>();
  private final Map<Operation, Outcome> repeats = new HashMap<>();
  private long version;

  private record OwnerDay(int owner, LocalDate day) {}

  private volatile String history = "memory-" + UUID.randomUUID();

  public MemoryPinStore(PinRules rules, Clock clock) {
    this.rules = rules;
    this.clock = clock;
  }

  @Override
  public String history() {
    return history;
  }

  /// Replaces all pins and requests with those of `source`. As after a real restore, no version
  /// number is reused.
  public void restore(MemoryPinStore source) {
    history = "memory-" + UUID.randomUUID();
    pins.clear();
    pins.putAll(source.pins);
    requests.clear();
    requests.putAll(source.requests);
    events.clear();
    source.events.forEach((cid, history) -> events.put(cid, new ArrayList<>(history)));
    changes.clear();
    changes.putAll(source.changes);
    requestEvents.clear();
    requestEvents.putAll(source.requestEvents);
    usageChanges.clear();
    usageChanges.putAll(source.usageChanges);
    repeats.clear();
    repeats.putAll(source.repeats);
    version = Math.max(version, source.version);
  }

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    List<Outcome> outcomes = new ArrayList<>(batch.size());
    for (Submission submission : batch) {
      outcomes.add(applyOne(submission));
    }
    return outcomes;
  }

  private Outcome applyOne(Submission submission) {
    Operation operation = submission.operation();
    Outcome repeat = operation == null ? null : repeats.get(operation);
    if (repeat != null) {
      return repeat;
    }
    Pin pin = pins.get(submission.command().cid());
    Change change =
        ActorRules.apply(
            rules.apply(pin, submission.command(), requests::get, clock.instant(), ++version),
            submission,
            Actor.current(),
            requests::get);
    Pin after = change.after();
    if (after == null) {
      pins.remove(submission.command().cid());
    } else {
      pins.put(after.cid(), after);
    }
    change.removed().forEach(request -> requests.remove(request.id()));
    change.put().forEach(request -> requests.put(request.id(), request));
    if (after != null) {
      for (RequestRef ref : after.requests()) {
        requests.computeIfPresent(ref.id(), (_, request) -> request.with(after.statusOf(ref)));
      }
    }
    events
        .computeIfAbsent(submission.command().cid(), _ -> new ArrayList<>())
        .addAll(change.events());
    if (change.changesPin()) {
      Instant now = clock.instant();
      Usage.counterDifferences(pin, after)
          .forEach((owner, difference) ->
              usageChanges.merge(
                  new OwnerDay(owner, UsageChange.dayOf(now)),
                  UsageChange.of(difference, now),
                  MemoryPinStore::sum));
      changes.put(version, new PinChange(version, now, submission.command().cid(), after == null));
      requestEvents.put(
          version,
          new RequestEventRules(version, now, submission.command().cid(), after, change.events())
              .eventsOf(RequestChange.between(pin, after)).stream().map(this::named).toList());
    }
    if (operation != null && change.outcome() instanceof Outcome.Done done) {
      repeats.put(operation, new Outcome.Done(done.pin(), done.request(), true));
    }
    return change.outcome();
  }

  private RequestEvent named(RequestEvent event) {
    PinRequest request = requests.get(event.request());
    return request == null ? event : event.withName(request.spec().name());
  }

  @Override
  public @Nullable Pin pin(Cid cid) {
    return pins.get(cid);
  }

  @Override
  public List<@Nullable Pin> pins(List<Cid> cids) {
    List<@Nullable Pin> found = new ArrayList<>();
    cids.forEach(cid -> found.add(pin(cid)));
    return found;
  }

  @Override
  public @Nullable PinRequest request(RequestId id) {
    return requests.get(id);
  }

  @Override
  public List<Pin> page(@Nullable Cid after, int max) {
    return (after == null ? pins : pins.tailMap(after, false))
        .values().stream().limit(max).toList();
  }

  /// Fresh work by priority, then what has failed, each by due time.
  @Override
  public List<Pin> work(String peer, PinIntent intent, Instant now, int max) {
    return pins.values().stream()
        .filter(pin -> {
          Placement placement = pin.placements().get(peer);
          Instant due = placement == null ? null : placement.due();
          return placement != null
              && placement.status().intent() == intent
              && due != null
              && !due.isAfter(now);
        })
        .sorted(
            Comparator.comparing((Pin pin) -> placement(pin, peer).attempts() > 0)
                .thenComparing(pin -> pin.spec().priority())
                .thenComparing(pin -> Objects.requireNonNull(placement(pin, peer).due())))
        .limit(max)
        .toList();
  }

  private static Placement placement(Pin pin, String peer) {
    return Objects.requireNonNull(pin.placements().get(peer));
  }

  @Override
  public List<PinRequest> due(Instant by, int max) {
    return requests.values().stream()
        .filter(request -> {
          Instant expires = request.spec().expireAt();
          return expires != null && !expires.isAfter(by);
        })
        .limit(max)
        .toList();
  }

  @Override
  public Map<PinStatus, Long> requestCounts(int owner) {
    Map<PinStatus, Long> counts = new EnumMap<>(PinStatus.class);
    for (PinStatus status : PinStatus.values()) {
      counts.put(status, 0L);
    }
    for (PinRequest request : requests.values()) {
      if (request.owner() == owner) {
        counts.merge(request.status(), 1L, Long::sum);
      }
    }
    return counts;
  }

  @Override
  public Map<PlacementStatus, Long> placementCounts(@Nullable String peer) {
    Map<PlacementStatus, Long> counts = new EnumMap<>(PlacementStatus.class);
    for (PlacementStatus status : PlacementStatus.values()) {
      counts.put(status, 0L);
    }
    for (Pin pin : pins.values()) {
      pin.placements()
          .forEach((id, placement) -> {
            if (peer == null || peer.equals(id)) {
              counts.merge(placement.status(), 1L, Long::sum);
            }
          });
    }
    return counts;
  }

  @Override
  public PeerBytes peerBytes(String peer) {
    return PeerBytes.of(peer, pins.values());
  }

  @Override
  public long pinCount() {
    return pins.size();
  }

  /// Nothing is kept that could be forgotten.
  @Override
  public int forget(Instant before, int max) {
    return 0;
  }

  @Override
  public void close() {}

  // ---- what the service does not ask for

  private static UnsupportedOperationException unasked() {
    return new UnsupportedOperationException("the service does not ask for this");
  }

  @Override
  public void install(List<PinImage> images) {
    throw unasked();
  }

  @Override
  public List<PinImage> images(List<Pin> pins, int events) {
    throw unasked();
  }

  @Override
  public void installOperations(List<PastOperation> operations) {
    throw unasked();
  }

  @Override
  public OperationPage operations(Instant since, int max, @Nullable String token) {
    throw unasked();
  }

  @Override
  public void awaitSettled() {
    throw unasked();
  }

  @Override
  public List<@Nullable Outcome> outcomesOf(List<Operation> operations) {
    return operations.stream().<@Nullable Outcome>map(repeats::get).toList();
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    RequestId after = token == null ? null : RequestId.parse(token).orElseThrow();
    List<PinRequest> found =
        requests.values().stream()
            .filter(query::matches)
            .filter(request -> after == null || request.id().compareTo(after) < 0)
            .toList()
            .reversed();
    return found.size() <= max
        ? new RequestPage(found, null)
        : new RequestPage(found.subList(0, max), tokenBehind(found.get(max - 1).id()));
  }

  @Override
  public String tokenBehind(RequestId id) {
    return id.toString();
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    throw unasked();
  }

  @Override
  public PinScan scan() {
    Iterator<Pin> snapshot = List.copyOf(pins.values()).iterator();
    return new PinScan() {
      @Override
      public @Nullable Pin next() {
        return snapshot.hasNext() ? snapshot.next() : null;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public List<PinScan> scan(int parts) {
    return List.of(scan());
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    List<Pin> found =
        page(token == null ? null : Cid.parse(token), Integer.MAX_VALUE).stream()
            .filter(pin ->
                pin.placements().values().stream()
                    .anyMatch(placement -> statuses.contains(placement.status())))
            .limit(max)
            .toList();
    return new PinPage(found, found.size() < max ? null : found.getLast().cid().toString());
  }

  @Override
  public List<PinEvent> events(Cid cid, int max) {
    return events.getOrDefault(cid, List.of()).reversed().stream().limit(max).toList();
  }

  @Override
  public Feed changes(long after, int max) {
    List<PinChange> page = changes.tailMap(after, false).values().stream().limit(max).toList();
    return new Feed(page, page.isEmpty() ? after : page.getLast().number());
  }

  @Override
  public RequestEvent.Page requestEvents(long after, int max) {
    Feed page = changes(after, max);
    return new RequestEvent.Page(
        page.changes().stream()
            .flatMap(change -> requestEvents.getOrDefault(change.number(), List.of()).stream())
            .toList(),
        page.last(),
        page.changes().size() == max);
  }

  @Override
  public long lastChange() {
    return changes.isEmpty() ? 0 : changes.lastKey();
  }

  @Override
  public Map<String, Map<String, Long>> figures() {
    throw unasked();
  }

  @Override
  public List<Long> digests(String peer) {
    long[] sums = new long[PinDigests.BUCKETS];
    for (Pin pin : pins.values()) {
      PinDigests.differences(
          null, pin, (holder, bucket, delta) -> sums[bucket] += holder.equals(peer) ? delta : 0);
    }
    return Arrays.stream(sums).boxed().toList();
  }

  @Override
  public UsageCounters usage() {
    return new CurrentUsage();
  }

  private static UsageChange sum(UsageChange first, UsageChange second) {
    long[] values = first.values();
    Arrays.setAll(values, i -> values[i] + second.values()[i]);
    return UsageChange.of(values);
  }

  private final class CurrentUsage implements UsageCounters {
    @Override
    public Usage of(int owner) {
      return pins.values().stream()
          .map(pin -> Usage.counterDifferences(null, pin).getOrDefault(owner, Usage.ZERO))
          .reduce(Usage.ZERO, Usage::plus);
    }

    @Override
    public long totalBytes() {
      return pins.values().stream().mapToLong(Usage::storedBytes).sum();
    }

    @Override
    public boolean isComplete() {
      return true;
    }

    @Override
    public Reading read(int owner, LocalDate first, LocalDate last) {
      return new Reading(
          of(owner),
          Stream.iterate(first, day -> !day.isAfter(last), day -> day.plusDays(1))
              .map(day -> usageChanges.getOrDefault(new OwnerDay(owner, day), UsageChange.NONE))
              .toList(),
          true);
    }

    @Override
    public void install(int owner, LocalDate day, UsageChange change) {
      usageChanges.put(new OwnerDay(owner, day), change);
    }

    @Override
    public void settle(BooleanSupplier cancelled) {}

    @Override
    public void forget(LocalDate day) {
      usageChanges.keySet().removeIf(key -> !key.day().isAfter(day));
    }
  }
}
