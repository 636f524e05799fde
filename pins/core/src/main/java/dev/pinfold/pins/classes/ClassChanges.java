package dev.pinfold.pins.classes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.TierLabel;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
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
/// reconciler to move their replicas. Progress is stored, so any server can continue.
///
/// Another server can create requests with the former class behind the cursor. The pass is
/// therefore repeated after [#SETTLE]. One thread calls [#step].
public final class ClassChanges {

  /// Exceeds the lifetime of a cached class plus the duration of a write.
  private static final Duration SETTLE = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int PAGE = 500;

  /// The stored state of one owner's change.
  ///
  /// @param changed the time of the change
  /// @param repeat whether this is the second pass
  /// @param after the last relabelled request or retention, or null
  /// @param relabelled whether this pass has found an outdated label
  private record Progress(
      Instant changed,
      boolean repeat,
      boolean retentions,
      @Nullable RequestId after,
      boolean relabelled) {

    byte[] encode() {
      return RecordJson.write(
          JsonNodeFactory.instance
              .objectNode()
              .put("changed", changed.toString())
              .put("repeat", repeat)
              .put("retentions", retentions)
              .put("after", Objects.toString(after, ""))
              .put("relabelled", relabelled));
    }

    static Progress decode(byte[] json) {
      ObjectNode node = RecordJson.read(json);
      return new Progress(
          Instant.parse(node.path("changed").asText()),
          node.path("repeat").asBoolean(),
          node.path("retentions").asBoolean(),
          RequestId.parse(node.path("after").asText()).orElse(null),
          node.path("relabelled").asBoolean());
    }
  }

  private final OwnerClasses classes;
  private final Registry registry;
  private final PinStore store;
  private final PinWriter writer;
  private final Supplier<Candidates> candidates;
  private final IntConsumer visitOwner;
  private final Supplier<Instant> olderWrite;
  private final Clock clock;

  private Instant rollbackChecked = Instant.EPOCH;

  private Instant idleSince = Instant.EPOCH;

  /// The owner of the last step. Owners take turns, so a large one delays no other.
  private String last = "";

  private boolean progressed;

  /// @param olderWrite the last write of a release without classes, whose requests lack their
  /// labels
  public ClassChanges(
      OwnerClasses classes,
      Registry registry,
      PinStore store,
      PinWriter writer,
      Supplier<Candidates> candidates,
      IntConsumer visitOwner,
      Supplier<Instant> olderWrite,
      Clock clock) {
    this.classes = classes;
    this.registry = registry;
    this.store = store;
    this.writer = writer;
    this.candidates = candidates;
    this.visitOwner = visitOwner;
    this.olderWrite = olderWrite;
    this.clock = clock;
  }

  /// Starts or restarts the change of an owner.
  static void schedule(Registry registry, int owner, Instant now) {
    RecordKind.CLASS_CHANGES.put(
        registry, Integer.toString(owner), new Progress(now, false, false, null, true).encode());
  }

  /// Relabels one page of one owner, and returns whether more work may be due.
  public boolean step() {
    if (!hasPassed(POLL, idleSince)) {
      return false;
    }
    if (hasPassed(SETTLE, rollbackChecked)) {
      new ClassRecords(registry)
          .forEachOwnerAfter(olderWrite.get(), owner -> schedule(registry, owner, clock.instant()));
      rollbackChecked = clock.instant();
    }
    SortedMap<String, byte[]> page = RecordKind.CLASS_CHANGES.list(registry, last, PAGE);
    for (Map.Entry<String, byte[]> change : page.entrySet()) {
      last = change.getKey();
      Progress progress = Progress.decode(change.getValue());
      if (!progress.repeat() || hasPassed(SETTLE, progress.changed())) {
        progressed |= advance(Integer.parseInt(last), progress);
        return true;
      }
    }
    if (page.size() == PAGE) {
      return true;
    }
    boolean again = progressed;
    last = "";
    progressed = false;
    idleSince = again ? Instant.EPOCH : clock.instant();
    return again;
  }

  /// The time may come from a clock that was ahead.
  private boolean hasPassed(Duration duration, Instant since) {
    return Duration.between(since, clock.instant()).abs().compareTo(duration) >= 0;
  }

  /// Returns false if the page has to be repeated.
  private boolean advance(int owner, Progress progress) {
    classes.invalidate(owner);
    RequestId after = progress.after();
    PinStore.RequestPage page =
        store.requests(
            progress.retentions() ? Retentions.queryOf(owner) : RequestQuery.of(owner),
            PAGE,
            after == null ? null : store.tokenBehind(after));
    Set<RequestId> applied = labelledOnPins(page.requests());
    List<Submission> changes =
        page.requests().stream()
            .flatMap(
                request ->
                    Stream.ofNullable(relabel(owner, request, applied.contains(request.id()))))
            .toList();
    if (!changes.isEmpty() && !progress.relabelled()) {
      // Stored first, because a repeated page would find nothing and omit the visit.
      replace(
          owner,
          progress,
          new Progress(progress.changed(), progress.repeat(), progress.retentions(), after, true));
      return true;
    }
    // Denied content is relabelled too, because its denial can be lifted.
    if (!changes.isEmpty() && writer.write(changes).stream().anyMatch(ClassChanges::needsRetry)) {
      return false;
    }
    boolean more = page.next() != null && !page.requests().isEmpty();
    if (more || !progress.retentions()) {
      RequestId cursor = more ? page.requests().getLast().id() : null;
      replace(
          owner,
          progress,
          new Progress(
              progress.changed(),
              progress.repeat(),
              progress.retentions() || !more,
              cursor,
              progress.relabelled()));
    } else {
      if (progress.relabelled()) {
        visitOwner.accept(owner);
      }
      replace(
          owner,
          progress,
          progress.repeat() ? null : new Progress(progress.changed(), true, false, null, false));
    }
    return true;
  }

  private void replace(int owner, Progress expected, @Nullable Progress next) {
    byte[] record = next == null ? null : next.encode();
    RecordKind.CLASS_CHANGES.update(
        registry,
        Integer.toString(owner),
        stored -> stored != null && Progress.decode(stored).equals(expected) ? record : stored);
  }

  /// An older release drops a pin's labels when its leading request changes.
  private Set<RequestId> labelledOnPins(List<PinRequest> requests) {
    Map<Cid, List<PinRequest>> byCid =
        requests.stream().collect(Collectors.groupingBy(PinRequest::cid));
    Set<RequestId> labelled = new HashSet<>();
    for (Pin pin : PinBatches.abridged(store, List.copyOf(byCid.keySet()))) {
      if (pin != null) {
        Map<RequestId, ClassLabel> labels = PlacementNotes.labels(pin);
        Map<RequestId, TierLabel> tiers = PlacementNotes.tiers(pin);
        for (PinRequest request : byCid.getOrDefault(pin.cid(), List.of())) {
          if (Objects.equals(labels.get(request.id()), PlacementNotes.label(request.spec()))
              && Objects.equals(tiers.get(request.id()), PlacementNotes.tier(request.spec()))) {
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

  private static boolean needsRetry(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Problem problem)
        ? problem.kind() == Problem.Kind.BUSY
            || problem.kind() == Problem.Kind.UNAVAILABLE
            || problem.code().equals(ErrorCodes.VERSION_CONFLICT)
        : outcome instanceof Outcome.Unknown;
  }
}
