package dev.pinfold.pins.requests;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.rules.ActorRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of an import. It stores no event for the requests that it creates, and puts its number
/// into their IDs instead, which needs no space and no write.
///
/// ```
/// tie of the ID:   0 | 21 bits import number | 20 bits counter
/// ```
///
/// Thread-safe.
public final class PinImport {

  /// The bit that is set in the ties of requests that no import created.
  static final long NOT_IMPORTED = 1L << 41;

  private static final String RECORD = "imports";
  private static final int COUNTER_BITS = 20;
  private static final long COUNTERS = 1L << COUNTER_BITS;
  private static final long NUMBER_MAX = (NOT_IMPORTED >> COUNTER_BITS) - 1;
  private static final int STRIPES = 1 << 16;
  private static final ScopedValue<PinImport> CURRENT = ScopedValue.newInstance();

  private record Imports(long count) {}

  private static final RecordTable<Imports> IMPORTS =
      RecordTable.of(RecordKind.SERVER, Imports.class);

  private final long number;
  private final Actor actor;

  /// Keeps IDs distinct if a number is used again, after it has wrapped around.
  private final long firstCounter;

  /// The number of IDs so far, by the low bits of their milliseconds.
  private final AtomicLongArray counts = new AtomicLongArray(STRIPES);

  private PinImport(long number, long firstCounter) {
    this.number = number;
    this.actor = Actor.named(Actor.IMPORT + number);
    this.firstCounter = firstCounter;
  }

  /// Starts an import with the next number.
  public static PinImport begin(Registry registry, RandomGenerator random) {
    long count = IMPORTS.edit(registry, RECORD, old -> new Imports(old.count + 1)).count;
    return new PinImport((count - 1) % NUMBER_MAX + 1, random.nextLong(COUNTERS));
  }

  /// Returns the actor name that identifies this import in pin events and in the audit log.
  public String name() {
    return actor.name();
  }

  /// Runs a part of this import on the current thread.
  public <T, X extends Exception> T call(ScopedValue.CallableOp<T, X> work) throws X {
    return actor.bound().where(CURRENT, this).call(work);
  }

  static @Nullable PinImport current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /// Returns a new ID, in the first millisecond from `millis` on that has a counter left.
  RequestId nextId(int owner, long millis) {
    for (long time = millis; ; time++) {
      long earlier = counts.getAndIncrement((int) time & (STRIPES - 1));
      if (earlier < COUNTERS) {
        return RequestId.of(
            time, owner, (number << COUNTER_BITS) | ((firstCounter + earlier) % COUNTERS));
      }
    }
  }

  /// Completes the history of a CID with a `REQUESTED` event for each request that an import
  /// created. Such an event has the original creation time of the request, and is listed last.
  ///
  /// @param stored the stored events, newest first
  /// @param requests the current requests of the CID
  public static List<PinEvent> withCreations(
      Registry registry, List<PinEvent> stored, List<RequestRef> requests) {
    List<RequestId> candidates =
        Stream.concat(
                requests.stream().map(RequestRef::id),
                stored.stream().map(event -> EventDetails.of(event).request()))
            .filter(Objects::nonNull)
            .filter(id -> numberIn(id) > 0 && numberIn(id) <= NUMBER_MAX && !id.isRetention())
            .distinct()
            .toList();
    long count = candidates.isEmpty() ? 0 : IMPORTS.getOrDefault(registry, RECORD).count;
    List<PinEvent> all = new ArrayList<>(stored);
    for (RequestId id : candidates) {
      // The random tie of an earlier release can look like that of an import.
      if (numberIn(id) <= count && stored.stream().noneMatch(event -> mayCreate(event, id))) {
        PinEvent event =
            PinEvent.by(id.owner(), PinEvent.Kind.REQUESTED, Instant.ofEpochMilli(id.millis()));
        all.add(ActorRules.attribute(event, id, Actor.IMPORT + numberIn(id)));
      }
    }
    return all;
  }

  private static long numberIn(RequestId id) {
    return RequestIds.tie(id) >>> COUNTER_BITS;
  }

  private static boolean mayCreate(PinEvent event, RequestId id) {
    if (event.kind() != PinEvent.Kind.REQUESTED || event.owner() != id.owner()) {
      return false;
    }
    RequestId named = EventDetails.of(event).request();
    return named == null || named.equals(id);
  }
}
