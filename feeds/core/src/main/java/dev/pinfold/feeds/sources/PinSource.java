package dev.pinfold.feeds.sources;

import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pins of the active store, one row per CID. If a pin changes while its requests are read, the
/// row may include newer requests. That change is in the feed, so the pin is delivered again.
public final class PinSource implements Source {
  private static final int READ_MAX = 256;

  private final Supplier<MovablePinStore> store;
  private final IntFunction<String> owners;
  private final boolean withEvents;
  private final KeyRange range;

  /// @param owners names by numbers
  public PinSource(Supplier<MovablePinStore> store, IntFunction<String> owners) {
    this(store, owners, false, KeyRange.ALL);
  }

  private PinSource(
      Supplier<MovablePinStore> store,
      IntFunction<String> owners,
      boolean withEvents,
      KeyRange range) {
    this.store = store;
    this.owners = owners;
    this.withEvents = withEvents;
    this.range = range;
  }

  /// The same with the events of each pin, which cost a read.
  public PinSource withEvents() {
    return new PinSource(store, owners, true, range);
  }

  /// Returns the source of only the pins of a range.
  public PinSource within(KeyRange part) {
    return new PinSource(store, owners, withEvents, part);
  }

  /// The store that serves now.
  public MovablePinStore store() {
    return store.get();
  }

  @Override
  public String history() {
    return store().history();
  }

  @Override
  public long last() {
    return store().lastChange();
  }

  @Override
  public long settled() {
    store().awaitSettled();
    return last();
  }

  @Override
  public Changes changes(long after, int max) {
    PinStore.Feed feed = store().changes(range, after, max);
    Map<String, Instant> keys = new LinkedHashMap<>();
    feed.changes().forEach(change -> keys.put(change.cid().toString(), change.at()));
    return new Changes(keys, feed.last());
  }

  @Override
  public List<@Nullable Row> read(List<String> keys) {
    List<String> some = keys.subList(0, Math.min(READ_MAX, keys.size()));
    Map<String, Pin> pins = new HashMap<>();
    List<Cid> cids = some.stream().flatMap(PinSource::cid).toList();
    List<@Nullable Pin> read = PinBatches.first(store(), cids);
    if (read.size() < cids.size()) {
      // Invalid keys have no CID, so this may leave some pins that were read for the next call.
      some = some.subList(0, read.size());
    }
    for (Pin pin : read) {
      if (pin != null && range.contains(store().keyOf(pin.cid()))) {
        pins.put(pin.cid().toString(), pin);
      }
    }
    List<@Nullable Row> rows = new ArrayList<>(some.size());
    for (long bytes = 0; rows.size() < some.size() && bytes < Source.batchBytes(); ) {
      String key = some.get(rows.size());
      Pin pin = pins.get(key);
      Row row = pin == null ? null : row(key, pin);
      rows.add(row);
      bytes += row == null ? 0 : row.weight();
    }
    return rows;
  }

  /// Returns a request of a row in full, reading it again if it was truncated. If it was removed
  /// meanwhile, the argument is returned; that change is in the feed.
  public PinRequest inFull(PinRequest request) {
    return request.spec().metadata().containsKey(PinRow.TRUNCATED)
        ? Objects.requireNonNullElse(store().request(request.id()), request)
        : request;
  }

  private static Stream<Cid> cid(String key) {
    try {
      return Stream.of(Cid.parse(key));
    } catch (ProblemException _) {
      // A key that somebody else has put into a sink.
      return Stream.empty();
    }
  }

  @Override
  public Page<Row> page(@Nullable String after, int max) {
    List<Row> rows = new ArrayList<>();
    Cid behind = after == null ? null : Cid.parse(after);
    long bytes = 0;
    while (true) {
      List<Pin> pins =
          PinBatches.page(store(), range, behind, Math.min(READ_MAX, max - rows.size()));
      if (pins.isEmpty()) {
        return new Page<>(rows, null);
      }
      for (Pin pin : pins) {
        Row row = row(pin.cid().toString(), pin);
        rows.add(row);
        bytes += row.weight();
        if (rows.size() == max || bytes >= Source.batchBytes()) {
          return new Page<>(rows, row.key());
        }
      }
      behind = pins.getLast().cid();
    }
  }

  private PinRow row(String key, Pin pin) {
    List<PinRequest> requests = new ArrayList<>(pin.requests().size());
    if (pin.requests().size() == 1) {
      // A pin repeats all that its leading request says.
      RequestRef only = pin.requests().getFirst();
      requests.add(
          new PinRequest(
              only.id(),
              pin.cid(),
              only.keyed(),
              PlacementNotes.leadingSpec(pin),
              pin.created(),
              pin.statusOf(only),
              pin.version()));
    } else if (!pin.requests().isEmpty()) {
      requests.addAll(
          RowRequests.read(store(), pin.requests().stream().map(RequestRef::id).toList()));
    }
    requests.removeIf(request -> request.id().isRetention());
    return new PinRow(
        key,
        pin,
        requests,
        withEvents ? store().events(pin.cid(), PinImage.EVENTS_MAX) : List.of(),
        owners);
  }

  @Override
  public long count() {
    return store().pinCount();
  }
}
