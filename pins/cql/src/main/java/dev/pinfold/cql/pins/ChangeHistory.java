package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Seen;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Wanted;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.session.Waiting;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.state.BackupLines;
import dev.pinfold.pins.usage.Usage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the changes of a keyspace as [BackupLines]: each pin as it was after each of its changes,
/// the effects on usage, the outcomes of operations, and the registry's records.
///
/// Thread-safe.
public final class ChangeHistory {
  /// Former requests and the registry log expire after three days, and a read must end earlier.
  private static final long KEPT_MICROS = TimeUnit.HOURS.toMicros(70);

  // The limits of one read.
  private static final int CHANGES_MAX = 500;
  private static final int REQUESTS_MAX = 5_000;
  private static final long SPAN_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final int THREADS = 32;

  private static final String CLIENT = "change archive";

  /// A request exists as objects and twice as text while it is archived.
  private static final int COPIES = 3;

  private final FeedReader feed;
  private final LongSupplier watermark;
  private final PrimaryRowReader truth;
  private final History history;
  private final FormerRequests formerRequests;
  private final Events events;
  private final PastOperations operations;
  private final CqlRegistry registry;

  ChangeHistory(
      FeedReader feed,
      LongSupplier watermark,
      PrimaryRowReader truth,
      History history,
      FormerRequests formerRequests,
      Events events,
      PastOperations operations,
      CqlRegistry registry) {
    this.feed = feed;
    this.watermark = watermark;
    this.truth = truth;
    this.history = history;
    this.formerRequests = formerRequests;
    this.events = events;
    this.operations = operations;
    this.registry = registry;
  }

  /// Returns the number up to which all changes are final.
  ///
  /// @throws ProblemException `store_unsuitable` while a server of an earlier release runs
  public long settled() {
    if (!registry.isLogged()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.STORE_UNSUITABLE,
              "cannot archive changes while a server of an earlier release uses the keyspace"));
    }
    return watermark.getAsLong() - 1;
  }

  /// Passes the next lines with their change numbers to a sink, from several threads. The lines of
  /// one pin or record are in order.
  ///
  /// @param target an earlier result of [#settled], greater than `after`
  /// @return the number up to which the lines are complete, at most `target`
  /// @throws ProblemException `changes_gone`, `pin_too_large`
  public long read(long after, long target, ObjLongConsumer<byte[]> sink) {
    if (after < target - KEPT_MICROS) {
      throw gone(after);
    }
    long limit = Math.min(target, after + SPAN_MICROS);
    List<PinChange> page = feed.changes(after, limit + 1, CHANGES_MAX).changes();
    long last = page.size() < CHANGES_MAX ? limit : page.getLast().number();
    Map<Cid, Stored> current = current(page);
    Map<Cid, List<PinChange>> byPin = new LinkedHashMap<>();
    int requests = 0;
    for (PinChange change : page) {
      if (change.number() <= last) {
        byPin.computeIfAbsent(change.cid(), _ -> new ArrayList<>()).add(change);
        Pin pin = Objects.requireNonNull(current.get(change.cid())).pin();
        requests += pin == null ? 0 : pin.requests().size();
        last = requests < REQUESTS_MAX ? last : change.number();
      }
    }
    runAll(
        byPin.entrySet().stream()
            .<Runnable>map(
                each ->
                    () ->
                        write(
                            each.getValue(),
                            Objects.requireNonNull(current.get(each.getKey())),
                            sink))
            .toList());
    writeOperations(byPin, sink);
    registry.changes(
        after,
        last,
        entry ->
            sink.accept(
                BackupLines.record(entry.kind(), entry.id(), entry.json()), entry.number()));
    return last;
  }

  private Map<Cid, Stored> current(List<PinChange> changes) {
    List<Cid> cids = changes.stream().map(PinChange::cid).distinct().toList();
    Iterator<Seen> seen =
        truth.read(cids.stream().map(cid -> new Wanted(cid, Set.of(), null)).toList()).iterator();
    Map<Cid, Stored> current = new HashMap<>();
    cids.forEach(cid -> current.put(cid, seen.next().stored()));
    return current;
  }

  private static void runAll(List<Runnable> tasks) {
    try (ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, Thread.ofVirtual().factory())) {
      try {
        tasks.stream()
            .map(task -> CompletableFuture.runAsync(task, threads))
            .toList()
            .forEach(Waiting::on);
      } finally {
        threads.shutdownNow();
      }
    }
  }

  /// Writes the consecutive changes of one pin.
  private void write(List<PinChange> changes, Stored current, ObjLongConsumer<byte[]> sink) {
    Cid cid = changes.getFirst().cid();
    List<PinEvent> all = events.of(cid, PinImage.EVENTS_MAX);
    Stored before = asOf(cid, current, changes.getFirst().number() - 1);
    for (PinChange change : changes) {
      Stored after = asOf(cid, current, change.number());
      List<PinEvent> happened =
          all.stream().filter(event -> !event.at().isAfter(change.at())).toList();
      withRequests(
          after,
          requests ->
              sink.accept(
                  BackupLines.pin(
                      new PinImage(cid, after.pin(), requests, happened, after.version())),
                  change.number()));
      Usage.counterDifferences(before.pin(), after.pin())
          .forEach(
              (owner, usage) ->
                  sink.accept(BackupLines.charge(owner, change.at(), usage), change.number()));
      before = after;
    }
  }

  private Stored asOf(Cid cid, Stored current, long number) {
    Stored state = current.number() <= number ? current : history.beforeNext(cid, number);
    if (state == null || state.number() > number) {
      throw gone(number);
    }
    return state;
  }

  /// Runs an action on the requests that a state of a pin had, while their memory is reserved.
  private void withRequests(Stored state, Consumer<List<PinRequest>> action) {
    Pin pin = state.pin();
    PinRequest lead = state.lead();
    if (pin == null || lead == null || pin.requests().size() == 1) {
      action.accept(lead == null ? List.of() : List.of(lead));
      return;
    }
    List<PinRequest> requests = new ArrayList<>();
    long reserved = 0;
    try {
      for (List<RequestId> ids :
          PrimaryRowReader.parts(pin.requests().stream().map(RequestRef::id).toList())) {
        Seen now = truth.read(List.of(new Wanted(pin.cid(), ids, null))).getFirst();
        for (RequestId id : ids) {
          requests.add(id.equals(lead.id()) ? lead : requestOf(pin, id, now.request(id)));
          reserved += reserve(requests.getLast());
        }
      }
      action.accept(requests);
    } finally {
      MemoryPool.ofProcess().release(CLIENT, reserved);
    }
  }

  private PinRequest requestOf(Pin pin, RequestId id, @Nullable PinRequest current) {
    PinRequest then =
        current != null && current.version() <= pin.version()
            ? current
            : formerRequests.find(id, pin.version());
    if (then == null) {
      throw gone(pin.version());
    }
    return new PinRequest(
        id, pin.cid(), then.keyed(), then.spec(), then.created(), pin.statusOf(id), then.version());
  }

  private static long reserve(PinRequest request) {
    long bytes = (long) COPIES * request.spec().heapBytes();
    if (!MemoryPool.ofProcess().tryReserve(CLIENT, bytes, Duration.ofSeconds(10))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.PIN_TOO_LARGE,
                  "there is not enough memory to archive the requests for one CID; increase the heap")
              .with("cid", request.cid()));
    }
    return bytes;
  }

  /// Writes each operation with its change, which has the time of its claim.
  private void writeOperations(Map<Cid, List<PinChange>> byPin, ObjLongConsumer<byte[]> sink) {
    List<Instant> times =
        byPin.values().stream().flatMap(List::stream).map(PinChange::at).sorted().toList();
    if (times.isEmpty()) {
      return;
    }
    operations.forEach(
        times.getFirst(),
        times.getLast(),
        byPin.keySet(),
        past ->
            byPin.getOrDefault(past.cid(), List.of()).reversed().stream()
                .filter(change -> change.at().equals(past.at()))
                .findFirst()
                .ifPresent(change -> sink.accept(BackupLines.operation(past), change.number())));
  }

  private static ProblemException gone(long number) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.CHANGES_GONE,
                "the keyspace no longer retains the changes that were to be archived next")
            .with("after", number));
  }
}
