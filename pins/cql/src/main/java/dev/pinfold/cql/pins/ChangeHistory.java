package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.changes.FeedReader.Entry;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Seen;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Wanted;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.session.Waiting;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.ChangeWatch;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.state.BackupLines;
import dev.pinfold.pins.usage.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final int ITEMS_MAX = 5_000;
  private static final long SPAN_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final int THREADS = 32;

  /// A full backup reads pins with more requests one at a time, to limit its memory.
  private static final int AHEAD_REQUESTS_MAX = 4;

  private static final String CLIENT = "change archive";

  /// A request exists as objects and twice as text while it is archived.
  private static final int COPIES = 3;

  /// A change whose requests are not read yet.
  ///
  /// @param state the pin after the change, with only the requests that are archived
  /// @param base the version before the change, or 0 if `state` has all requests
  private record Step(
      PinChange change,
      Stored state,
      long base,
      List<RequestId> removed,
      Map<Integer, Usage> charges) {
    /// Returns the number of requests and charges to archive.
    int items() {
      Pin pin = state.pin();
      return (pin == null ? 0 : pin.requests().size()) + removed.size() + charges.size();
    }
  }

  private final FeedReader feed;
  private final LongSupplier watermark;
  private final LongSupplier micros;
  private final PrimaryRowReader truth;
  private final History history;
  private final Scans scans;
  private final FormerRequests formerRequests;
  private final Events events;
  private final PastOperations operations;
  private final CqlRegistry registry;

  ChangeHistory(
      FeedReader feed,
      LongSupplier watermark,
      LongSupplier micros,
      PrimaryRowReader truth,
      History history,
      Scans scans,
      FormerRequests formerRequests,
      Events events,
      PastOperations operations,
      CqlRegistry registry) {
    this.feed = feed;
    this.watermark = watermark;
    this.micros = micros;
    this.truth = truth;
    this.history = history;
    this.scans = scans;
    this.formerRequests = formerRequests;
    this.events = events;
    this.operations = operations;
    this.registry = registry;
  }

  /// Returns the number up to which all changes are final.
  public long settled() {
    return watermark.getAsLong() - 1;
  }

  /// Passes the next lines of a range with their change numbers to a sink, from several threads.
  /// The lines of one pin or record are in order.
  ///
  /// @param target an earlier result of [#settled], greater than `after`
  /// @return the number up to which the lines are complete, at most `target`
  /// @throws ProblemException `changes_gone`, `pin_too_large`. The caller must then discard the
  ///   lines
  public long read(KeyRange range, long after, long target, ObjLongConsumer<byte[]> sink) {
    Span span = span(range, after, target);
    Map<Cid, List<Step>> byPin = new LinkedHashMap<>();
    span.steps()
        .forEach(
            step -> byPin.computeIfAbsent(step.change().cid(), _ -> new ArrayList<>()).add(step));
    long last = span.last();
    runAll(byPin.values(), steps -> write(steps, sink));
    operations.forEach(
        span.entries(), (past, number) -> sink.accept(BackupLines.operation(past), number));
    registry.changes(
        range,
        after,
        last,
        entry ->
            sink.accept(
                BackupLines.record(entry.kind(), entry.id(), entry.json()), entry.number()));
    // Rows that have expired during the read look as if nothing had changed.
    requireRetained(after);
    return last;
  }

  /// All changes up to the number `last`, and their steps.
  private record Span(List<Entry> entries, List<Step> steps, long last) {}

  /// Returns the next steps, within the limits of one read.
  private Span span(KeyRange range, long after, long target) {
    requireRetained(after);
    long limit = Math.min(target, after + SPAN_MICROS);
    List<Entry> entries = feed.entriesBelow(range, after, limit + 1, CHANGES_MAX);
    List<PinChange> page = entries.stream().map(Entry::change).toList();
    long last = page.size() < CHANGES_MAX ? limit : page.getLast().number();
    List<Step> included = new ArrayList<>();
    int items = 0;
    for (Step step : steps(page)) {
      if (step.change().number() <= last) {
        included.add(step);
        items += step.items();
        last = items < ITEMS_MAX ? last : step.change().number();
      }
    }
    long end = last;
    return new Span(
        entries.stream().takeWhile(each -> each.change().number() <= end).toList(), included, end);
  }

  /// Starts a watch.
  ///
  /// @param awaitSettled waits until all acknowledged changes are final
  ChangeWatch watch(Runnable awaitSettled) {
    long[] position = {settled()};
    return (records, accounts) -> {
      awaitSettled.run();
      for (long target = settled(); position[0] < target; ) {
        Span span = span(KeyRange.ALL, position[0], target);
        span.steps().forEach(step -> step.charges().keySet().forEach(accounts::accept));
        registry.changes(
            KeyRange.ALL,
            position[0],
            span.last(),
            entry -> records.accept(entry.kind(), entry.id()));
        position[0] = span.last();
      }
    };
  }

  private void requireRetained(long number) {
    if (number < micros.getAsLong() - KEPT_MICROS) {
      throw gone(number);
    }
  }

  /// Writes the pins of a range as they were at a settled number. Their order is always the same,
  /// so that full backups can share chunks.
  ///
  /// @throws ProblemException `changes_gone`, `pin_too_large`
  public void writePins(KeyRange range, long number, Consumer<byte[]> sink) {
    scans.forEachPage(range, page -> writePage(page, number, sink));
    requireRetained(number);
  }

  private void writePage(Map<Cid, Stored> page, long number, Consumer<byte[]> sink) {
    Map<Cid, byte[]> ahead = new ConcurrentHashMap<>();
    runAll(
        page.entrySet(),
        each -> {
          Pin pin = each.getValue().pin();
          if (pin != null
              && each.getValue().number() <= number
              && pin.requests().size() <= AHEAD_REQUESTS_MAX) {
            writePin(
                each.getKey(), each.getValue(), number, line -> ahead.put(each.getKey(), line));
          }
        });
    page.forEach((cid, current) -> {
      byte[] line = ahead.get(cid);
      if (line == null) {
        writePin(cid, current, number, sink);
      } else {
        sink.accept(line);
      }
    });
  }

  private void writePin(Cid cid, Stored current, long number, Consumer<byte[]> sink) {
    Stored state = asOf(cid, current, number);
    Pin pin = state.pin();
    if (pin != null) {
      List<PinEvent> happened = upTo(events.numbered(cid, PinImage.EVENTS_MAX), state.number());
      withRequests(
          state,
          requests ->
              sink.accept(
                  BackupLines.pin(new PinImage(cid, pin, requests, happened, pin.version()))));
    }
  }

  /// The events' times would not do, because a change can be applied after one that has started
  /// later.
  private static List<PinEvent> upTo(List<Events.Numbered> events, long number) {
    return events.stream()
        .filter(each -> each.number() <= number)
        .map(Events.Numbered::event)
        .toList();
  }

  /// Returns the steps in order. Those of one pin end when they alone fill a read.
  private List<Step> steps(List<PinChange> page) {
    Map<Cid, Stored> current = truth.since(page);
    Queue<Step> steps = new ConcurrentLinkedQueue<>();
    runAll(
        page.stream().collect(Collectors.groupingBy(PinChange::cid)).values(),
        changes -> {
          Cid cid = changes.getFirst().cid();
          Stored now = Objects.requireNonNull(current.get(cid));
          Stored before = asOf(cid, now, changes.getFirst().number() - 1);
          int items = 0;
          for (int i = 0; i < changes.size() && items < ITEMS_MAX; i++) {
            Stored after = asOf(cid, now, changes.get(i).number());
            Step step = step(changes.get(i), before.pin(), after);
            steps.add(step);
            items += step.items();
            before = after;
          }
        });
    return steps.stream().sorted(Comparator.comparingLong(step -> step.change().number())).toList();
  }

  private Step step(PinChange change, @Nullable Pin before, Stored state) {
    Pin after = state.pin();
    Map<Integer, Usage> charges = Usage.counterDifferences(before, after);
    if (before == null
        || after == null
        || after.lead() == null
        || !FormerRequests.tracksEdits(before)) {
      return new Step(change, state, 0, List.of(), charges);
    }
    Set<RequestId> archived = new TreeSet<>(formerRequests.edited(change.cid(), change.number()));
    Stream.of(before.lead(), after.lead()).filter(Objects::nonNull).forEach(archived::add);
    List<RequestId> removed = new ArrayList<>();
    for (RequestChange each : RequestChange.between(before, after)) {
      if (each.after() == null) {
        removed.add(each.id());
      } else if (!Objects.equals(each.before(), each.after())) {
        archived.add(each.id());
      }
    }
    Pin partial =
        after.withRequests(
            archived.stream().map(after.requests()::find).filter(Objects::nonNull).toList());
    return new Step(
        change,
        new Stored(partial, state.version(), state.number(), state.leadVersion()),
        before.version(),
        removed,
        charges);
  }

  private static <T> void runAll(Collection<T> tasks, Consumer<T> action) {
    try (ExecutorService threads =
        Executors.newFixedThreadPool(THREADS, Thread.ofVirtual().factory())) {
      try {
        tasks.stream()
            .map(task -> CompletableFuture.runAsync(() -> action.accept(task), threads))
            .toList()
            .forEach(Waiting::on);
      } finally {
        threads.shutdownNow();
      }
    }
  }

  /// Writes the consecutive changes of one pin.
  private void write(List<Step> steps, ObjLongConsumer<byte[]> sink) {
    Cid cid = steps.getFirst().change().cid();
    List<Events.Numbered> all = events.numbered(cid, PinImage.EVENTS_MAX);
    for (Step step : steps) {
      PinChange change = step.change();
      Stored state = step.state();
      withRequests(
          state,
          requests -> {
            PinImage image =
                new PinImage(
                    cid, state.pin(), requests, upTo(all, change.number()), state.version());
            sink.accept(
                step.base() == 0
                    ? BackupLines.pin(image)
                    : BackupLines.delta(step.base(), image, step.removed()),
                change.number());
          });
      step.charges()
          .forEach((owner, usage) ->
              sink.accept(BackupLines.charge(owner, change.at(), usage), change.number()));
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
    // A former block size has the last version of the pin that listed it.
    long version = Math.min(then.version(), pin.version());
    return new PinRequest(
        id, pin.cid(), then.keyed(), then.spec(), then.created(), pin.statusOf(id), version);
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

  private static ProblemException gone(long number) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.CHANGES_GONE,
                "the keyspace no longer retains the changes that were to be archived next")
            .with("after", number));
  }
}
