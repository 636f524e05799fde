package dev.pinfold.pins.classes;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Relabels the requests and retentions of owners whose class or tier has changed, then asks the
/// reconciler to move their replicas. Progress is stored, so the next holder of an owner's range
/// continues.
///
/// Another server can create requests with the former class behind the cursor. The pass is
/// therefore repeated after [#SETTLE]. One thread calls [#step].
public final class ClassChanges {

  /// Exceeds the lifetime of a cached class plus the duration of a write.
  private static final Duration SETTLE = Duration.ofSeconds(30);

  private static final int OWNERS_MAX = 100;

  private static final RecordTable<Progress> CHANGES =
      RecordTable.of(RecordKind.CLASS_CHANGES, Progress.class);

  /// The stored state of one owner's change.
  ///
  /// @param changed the time of the change, in ISO 8601
  /// @param repeat whether this is the second pass
  /// @param retentions whether the pass has finished the owner's own requests
  /// @param position see [Walk#position]
  /// @param relabelled whether this pass has found an outdated label
  record Progress(
      String changed, boolean repeat, boolean retentions, String position, boolean relabelled) {}

  private record Pass(int owner, String changed, boolean repeat, boolean retentions) {
    Pass(int owner, Progress progress) {
      this(owner, progress.changed(), progress.repeat(), progress.retentions());
    }
  }

  private final OwnerClasses classes;
  private final Registry registry;
  private final Ranges ranges;
  private final PinStore store;
  private final PinWriter writer;
  private final Supplier<Candidates> candidates;
  private final IntConsumer visitOwner;
  private final Supplier<Instant> olderWrite;
  private final Clock clock;
  private final Interval olderWriteChecks;
  private final Map<Pass, Walk<PinRequest>> walks = new HashMap<>();

  /// The state of the current round through all owners.
  private final Set<Pass> seen = new HashSet<>();

  private String last = "";
  private boolean progressed;

  /// @param olderWrite the last write of a release without classes, whose requests lack their
  ///   labels
  public ClassChanges(
      OwnerClasses classes,
      Registry registry,
      Ranges ranges,
      PinStore store,
      PinWriter writer,
      Supplier<Candidates> candidates,
      IntConsumer visitOwner,
      Supplier<Instant> olderWrite,
      Clock clock) {
    this.classes = classes;
    this.registry = registry;
    this.ranges = ranges;
    this.store = store;
    this.writer = writer;
    this.candidates = candidates;
    this.visitOwner = visitOwner;
    this.olderWrite = olderWrite;
    this.clock = clock;
    this.olderWriteChecks = new Interval(clock, SETTLE);
  }

  /// Starts or restarts the change of an owner.
  static void schedule(Registry registry, int owner, Instant now) {
    CHANGES.put(
        registry, Integer.toString(owner), new Progress(now.toString(), false, false, "", true));
  }

  /// Relabels one page of the next owner, and returns whether more can follow at once.
  public boolean step() {
    if (olderWriteChecks.isDue() && ranges.holds(RecordKind.CLASS_CHANGES.storedName())) {
      new ClassRecords(registry)
          .forEachOwnerAfter(olderWrite.get(), owner -> schedule(registry, owner, clock.instant()));
      olderWriteChecks.restart();
    }
    // Owners take turns, so a large one delays no other.
    SortedMap<String, Progress> page = CHANGES.list(registry, last, OWNERS_MAX);
    for (Map.Entry<String, Progress> change : page.entrySet()) {
      last = change.getKey();
      int owner = Integer.parseInt(last);
      Progress progress = change.getValue();
      seen.add(new Pass(owner, progress));
      // The time may come from a clock that was ahead.
      Duration age = Duration.between(Instant.parse(progress.changed()), clock.instant()).abs();
      if ((!progress.repeat() || age.compareTo(SETTLE) >= 0) && ranges.holdsOwner(owner)) {
        progressed |= PeriodicTask.attempt("the owner " + owner, () -> advance(owner, progress));
        return true;
      }
    }
    if (page.size() == OWNERS_MAX) {
      return true;
    }
    boolean again = progressed;
    walks.keySet().retainAll(seen);
    seen.clear();
    last = "";
    progressed = false;
    return again;
  }

  /// Returns whether another page can follow at once.
  private boolean advance(int owner, Progress stored) {
    classes.invalidate(owner);
    RequestQuery query = stored.retentions() ? Retentions.queryOf(owner) : RequestQuery.of(owner);
    Walk<PinRequest> walk =
        walks
            .computeIfAbsent(
                new Pass(owner, stored),
                _ -> new Walk<>(store, Listing.requests(store, query), Walk.PAGE, clock))
            .resume(stored.position());
    boolean more = walk.step(requests -> relabel(owner, stored, requests));
    Progress next;
    if (!walk.isDone()) {
      next =
          new Progress(
              stored.changed(),
              stored.repeat(),
              stored.retentions(),
              walk.position(),
              stored.relabelled());
    } else if (!stored.retentions()) {
      next = new Progress(stored.changed(), stored.repeat(), true, "", stored.relabelled());
    } else {
      if (stored.relabelled()) {
        visitOwner.accept(owner);
      }
      next = stored.repeat() ? null : new Progress(stored.changed(), true, false, "", false);
    }
    if (walk.isDone()) {
      walks.remove(new Pass(owner, stored));
    }
    if (!stored.equals(next)) {
      replace(owner, stored, next);
    }
    return more || walk.isDone();
  }

  private void relabel(int owner, Progress stored, List<PinRequest> requests) {
    Set<RequestId> applied = labelledOnPins(requests);
    List<Submission> changes =
        requests.stream()
            .flatMap(request ->
                Stream.ofNullable(relabel(owner, request, applied.contains(request.id()))))
            .toList();
    if (changes.isEmpty()) {
      return;
    }
    if (!stored.relabelled()) {
      // Stored first, because a repeated page would find nothing and omit the visit. The next step
      // continues from this record.
      replace(
          owner,
          stored,
          new Progress(
              stored.changed(), stored.repeat(), stored.retentions(), stored.position(), true));
    }
    // Denied content is relabelled too, because its denial can be lifted.
    StoreFailures.requireSettled(writer.write(changes));
  }

  private void replace(int owner, Progress expected, @Nullable Progress next) {
    CHANGES.replaceIf(registry, Integer.toString(owner), expected::equals, next);
  }

  /// An older release drops a pin's labels when its leading request changes.
  private Set<RequestId> labelledOnPins(List<PinRequest> requests) {
    Map<Cid, List<PinRequest>> byCid =
        requests.stream().collect(Collectors.groupingBy(PinRequest::cid));
    Set<RequestId> labelled = new HashSet<>();
    for (Pin pin : PinBatches.abridged(store, List.copyOf(byCid.keySet()))) {
      if (pin != null) {

        for (PinRequest request : byCid.getOrDefault(pin.cid(), List.of())) {
          RequestRef ref = pin.requests().find(request.id());
          if (ref != null
              && Objects.equals(ref.label(), PlacementNotes.label(request.spec()))
              && Objects.equals(ref.tier(), PlacementNotes.tier(request.spec()))) {
            labelled.add(request.id());
          }
        }
      }
    }
    return labelled;
  }

  private @Nullable Submission relabel(int owner, PinRequest request, boolean onPin) {
    PinSpec spec = classes.relabel(owner, request.spec());
    if ((spec.equals(request.spec()) && onPin) || isRejected(request)) {
      return null;
    }
    return Submission.of(relabelling(request, spec, candidates.get()));
  }

  /// Returns the command that gives a request other labels. The caller must start a sweep
  /// afterwards.
  public static Command relabelling(PinRequest request, PinSpec spec, Candidates candidates) {
    // The reconciler copies stored content within its limits. Other pins get their peers now.
    boolean deferred = request.status() == PinStatus.PINNED && !request.id().isRetention();
    Allocator allocator =
        Allocators.lenient(new BalancedAllocator(candidates, _ -> deferred, false));
    return new Command.Want(
        request.cid(),
        request.id(),
        request.keyed(),
        spec,
        request.created(),
        allocator,
        request.version());
  }

  /// A write would admit such a request without a quota check. Its recovery relabels it instead.
  private boolean isRejected(PinRequest request) {
    Pin pin = request.status() == PinStatus.FAILED ? store.pin(request.cid()) : null;
    return pin != null && pin.hasRejected(request.id());
  }
}
