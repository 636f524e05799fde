package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.changes.FeedReader.Entry;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Seen;
import dev.pinfold.cql.pins.rows.PrimaryRowReader.Wanted;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.rules.RequestEventRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Derives [RequestEvent]s from the states of a pin before and after each change of the feed. It
/// needs only rows that every release writes, so it adds nothing to the write path.
///
/// Thread-safe.
record RequestEventReader(
    FeedReader feed, PrimaryRowReader truth, History history, FormerRequests formerRequests) {

  /// The limit on the changes of one page, whose states are in memory together.
  private static final int CHANGES_MAX = 250;

  /// Only a backlog is read in parallel, because a burst of reads delays client requests.
  private static final int ITEMS_PER_READER = 16;

  private static final int READERS_MAX = 16;

  /// An event without its name, and the state of its pin after the change.
  private record Unnamed(RequestEvent event, Stored state) {}

  /// See [dev.pinfold.pins.PinStore#requestEvents].
  RequestEvent.Page after(KeyRange owners, long position, int max) {
    int wanted = Math.min(max, CHANGES_MAX);
    FeedReader.Entries page = feed.entries(owners, position, wanted);
    List<Entry> entries = page.entries();
    List<Stored> before = readAll(entries, entry -> before(entry.change()));
    List<Stored> after = after(entries, before);
    List<Unnamed> events = new ArrayList<>();
    long last = position;
    for (int i = 0; i < entries.size(); i++) {
      PinChange change = entries.get(i).change();
      if (events.size() >= max && change.number() > last) {
        return new RequestEvent.Page(readAll(events, this::named), last, true);
      }
      Stored state = after.get(i);
      if (isCommand(change, before.get(i), state)) {
        new RequestEventRules(
                change.number(),
                change.at(),
                change.cid(),
                state.pin(),
                entries.get(i).payload().events())
            .eventsOf(RequestChange.between(before.get(i).pin(), state.pin())).stream()
                .filter(event -> event.isOf(owners))
                .forEach(event -> events.add(new Unnamed(event, state)));
      }
      last = change.number();
    }
    return new RequestEvent.Page(
        readAll(events, this::named), page.last(), entries.size() >= wanted);
  }

  private static <T, R> List<R> readAll(List<T> items, Function<T, R> read) {
    int readers = Math.clamp(Math.ceilDiv(items.size(), ITEMS_PER_READER), 1, READERS_MAX);
    return items.stream().gather(Gatherers.mapConcurrent(readers, read)).toList();
  }

  private Stored before(PinChange change) {
    return formerState(change.cid(), change.number() - 1);
  }

  /// Returns the state that a pin had at a number, and that a later change has replaced.
  private Stored formerState(Cid cid, long number) {
    Stored state = history.beforeNext(cid, number);
    if (state == null || state.number() > number) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.CHANGES_GONE,
                  "the request events after this number are no longer retained")
              .with("after", number));
    }
    return state;
  }

  /// Returns the state after each change, which is the state before the next change of its pin.
  private List<Stored> after(List<Entry> entries, List<Stored> before) {
    List<PinChange> changes = entries.stream().map(Entry::change).toList();
    Map<Cid, Map<Long, Stored>> known = new HashMap<>();
    truth
        .since(changes)
        .forEach((cid, state) -> known.put(cid, new HashMap<>(Map.of(state.number(), state))));
    for (int i = 0; i < changes.size(); i++) {
      Objects.requireNonNull(known.get(changes.get(i).cid()))
          .put(before.get(i).number(), before.get(i));
    }
    return readAll(
        changes,
        change ->
            Objects.requireNonNullElseGet(
                Objects.requireNonNull(known.get(change.cid())).get(change.number()),
                () -> formerState(change.cid(), change.number())));
  }

  private Seen read(Cid cid, Set<RequestId> requests) {
    return truth.read(List.of(new Wanted(cid, requests, null))).getFirst();
  }

  /// An installed pin keeps the version and the update time of its source.
  private static boolean isCommand(PinChange change, Stored before, Stored after) {
    Pin pin = after.pin();
    return after.version() == Math.max(change.number(), before.version() + 1)
        && (pin == null || pin.updated().equals(change.at()));
  }

  private RequestEvent named(Unnamed unnamed) {
    RequestEvent event = unnamed.event();
    PinRequest request = event.kind().isRemoval() ? null : request(event, unnamed.state());
    return request == null ? event : event.withName(request.spec().name());
  }

  /// Returns null if the request has changed since, and its former version has expired.
  private @Nullable PinRequest request(RequestEvent event, Stored state) {
    RequestId id = event.request();
    PinRequest lead = state.lead();
    if (lead != null && lead.id().equals(id)) {
      return lead;
    }
    PinRequest now = read(event.cid(), Set.of(id)).request(id);
    return now != null && now.version() <= state.version()
        ? now
        : formerRequests.find(id, state.version());
  }
}
