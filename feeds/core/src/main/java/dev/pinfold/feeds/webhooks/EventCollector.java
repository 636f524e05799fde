package dev.pinfold.feeds.webhooks;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.webhooks.Webhook.Position;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.move.Serving;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the [RequestEvent]s of a range of owners and appends them to the queues of webhooks, in
/// commit order. The position is saved after the events, so a crash repeats events and loses none.
///
/// Used by one thread.
final class EventCollector {

  private static final String MOVED = "the store was restored or migrated";

  private static final int PAGE = 1_000;
  private static final int CONCURRENCY = 16;
  private static final int REMEMBERED_MAX = 100_000;

  /// Without new events, the position is saved only after it has advanced this far. Saving it is
  /// itself a change of the embedded store.
  private static final long UNSAVED_MAX = 1_000;

  /// On a remote store, the position is saved at most once per idle poll after new events, and
  /// otherwise once per this many.
  private static final int IDLE_POLLS_PER_SAVE = 10;

  /// The running webhooks.
  interface Recipients {
    /// Loads the changes to webhooks that were acknowledged before this call.
    void refresh();

    /// Returns all enabled webhooks.
    Stream<Webhook> all();

    /// Returns the enabled webhooks of an owner. Thread-safe between refreshes.
    List<Webhook> of(int owner);

    /// Appends messages to a queue. Thread-safe between refreshes.
    void enqueue(Webhook webhook, List<Message> messages);
  }

  private final Supplier<MovablePinStore> stores;
  private final Supplier<Serving.@Nullable Switch> switches;
  private final KeyRange range;
  private final StoredCursor cursor;
  private final Interval saves;
  private final Interval idleSaves;
  private final Recipients recipients;
  private final Clock clock;

  /// The ids of queued messages. A page with a failing item is read again until that succeeds.
  private final Map<String, Boolean> queued =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).<String, Boolean>build().asMap();

  private Position saved;
  private boolean unsaved;
  private boolean advanced;
  private boolean superseded;
  private long reached;
  private String timeline = "";
  private @Nullable Walk<RequestEvent> walk;

  EventCollector(
      Supplier<MovablePinStore> stores,
      Supplier<Serving.@Nullable Switch> switches,
      Registry registry,
      KeyRange range,
      Recipients recipients,
      Clock clock) {
    this.stores = stores;
    this.switches = switches;
    this.range = range;
    this.recipients = recipients;
    this.clock = clock;
    this.cursor =
        new StoredCursor(
            registry, range, part -> recipients.all().anyMatch(each -> isIn(part, each)));
    this.saved = cursor.position();
    Duration poll = stores.get().idlePollInterval();
    this.saves = new Interval(clock, poll);
    this.idleSaves = new Interval(clock, poll.multipliedBy(IDLE_POLLS_PER_SAVE));
  }

  static boolean isIn(KeyRange range, Webhook webhook) {
    return range.containsOwner(webhook.owner());
  }

  private Stream<Webhook> webhooks() {
    return recipients.all().filter(each -> isIn(range, each));
  }

  /// Returns whether another server has continued the range, so that this collector is outdated.
  boolean isSuperseded() {
    return superseded;
  }

  /// Saves the position, so that the next holder of the range repeats no event.
  void flush() {
    if (walk != null
        && !superseded
        && timeline.equals(saved.history())
        && reached > saved.number()) {
      save(timeline, reached);
    }
  }

  /// Processes one page of changes, and returns whether there may be more.
  boolean step() {
    PinStore active = stores.get();
    Serving.Switch last = switches.get();
    return last == null
        ? collect(active)
        : isAfter(last, saved) ? collect(last.next()) : finishSwitch(last);
  }

  /// Returns whether the last step has passed any change, with or without an event.
  boolean hasAdvanced() {
    return advanced;
  }

  private static boolean isAfter(Serving.Switch last, Position position) {
    return position.number() >= last.number() && last.next().continues(position.history());
  }

  /// Collects the remaining events of the former store, and then moves to the active one.
  private boolean finishSwitch(Serving.Switch last) {
    recipients.refresh();
    List<Webhook> older = webhooks().filter(each -> !isAfter(last, each.since())).toList();
    if (older.isEmpty() || !last.left().continues(saved.history())) {
      announceGap(older.stream(), MOVED);
    } else if (collect(last.left())) {
      return true;
    }
    save(last.next().history(), last.number());
    walk = null;
    return true;
  }

  private boolean collect(PinStore store) {
    String history = store.history();
    Walk<RequestEvent> events = walk;
    if (events == null || !timeline.equals(history)) {
      events =
          new Walk<RequestEvent>(store, (after, max) -> read(store, after, max), PAGE, clock)
              .resume(history + " " + resume(store, history));
      walk = events;
      timeline = history;
    }
    String before = events.position();
    boolean more = events.step(page -> unsaved |= enqueue(store, page));
    String position = events.position();
    advanced = !position.equals(before);
    if (position.isEmpty()) {
      // The timeline has changed during this step.
      walk = null;
      return true;
    }
    long number = Long.parseLong(position.substring(history.length() + 1));
    reached = number;
    if (!saved.history().equals(history)
        || (unsaved
            ? saves.isDue()
            : number - saved.number() >= UNSAVED_MAX && idleSaves.isDue())) {
      save(history, number);
    }
    return more;
  }

  private Listing.Page<RequestEvent> read(PinStore store, @Nullable String after, int max) {
    if (after == null) {
      return new Listing.Page<>(List.of(), null);
    }
    RequestEvent.Page page;
    try {
      page = store.requestEvents(range, Long.parseLong(after), max);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        throw e;
      }
      page = new RequestEvent.Page(List.of(), store.lastChange(), false);
      recipients.refresh();
      announceGap(webhooks(), "the change log no longer contains the events");
      unsaved = true;
    }
    // After the read, so that a webhook exists for every change that follows its creation.
    recipients.refresh();
    return new Listing.Page<>(page.events(), Long.toString(page.last()), page.more());
  }

  private void save(String history, long number) {
    Position next = new Position(history, number, clock.millis());
    superseded = !cursor.save(next);
    saved = next;
    saves.restart();
    idleSaves.restart();
    unsaved = false;
  }

  /// Returns the earliest position that an enabled webhook still needs.
  private long resume(PinStore store, String history) {
    long end = store.lastChange();
    recipients.refresh();
    if (!saved.history().equals(history)) {
      announceGap(webhooks().filter(each -> !each.since().history().equals(history)), MOVED);
    }
    boolean continues = store.continues(saved.history());
    long needed =
        webhooks()
            .map(Webhook::since)
            .mapToLong(
                since -> store.continues(since.history()) ? since.number() : continues ? 0 : end)
            .min()
            .orElse(end);
    return continues ? Math.max(saved.number(), needed) : needed;
  }

  private void announceGap(Stream<Webhook> affected, String reason) {
    String gap = saved.history() + " " + saved.number() + " " + clock.millis();
    affected.forEach(
        to -> recipients.enqueue(to, List.of(Message.missed(to, gap, clock.millis(), reason))));
  }

  /// Returns whether the events yielded any message.
  private boolean enqueue(PinStore store, List<RequestEvent> events) {
    List<RequestEvent> wanted =
        events.stream().filter(event -> !webhooksOf(store, event).isEmpty()).toList();
    List<Cid> unmeasured =
        wanted.stream()
            .filter(event -> event.kind() == RequestEvent.Kind.PINNED && event.size() == 0)
            .map(RequestEvent::cid)
            .distinct()
            .toList();
    Map<Cid, Pin> pins = PinBatches.byCid(store, unmeasured);
    Map<Webhook, List<Message>> messages = new HashMap<>();
    for (RequestEvent event : wanted) {
      long size = size(event, pins.get(event.cid()));
      for (Webhook to : webhooksOf(store, event)) {
        Message message = message(to, event, size);
        if (!queued.containsKey(message.id())) {
          messages.computeIfAbsent(to, _ -> new ArrayList<>()).add(message);
        }
      }
    }
    messages.entrySet().stream()
        .gather(
            Gatherers.mapConcurrent(
                CONCURRENCY,
                entry -> {
                  recipients.enqueue(entry.getKey(), entry.getValue());
                  return entry.getValue();
                }))
        .forEach(stored -> stored.forEach(message -> queued.put(message.id(), true)));
    return !messages.isEmpty();
  }

  private List<Webhook> webhooksOf(PinStore store, RequestEvent event) {
    return recipients.of(event.request().owner()).stream()
        .filter(to -> to.wants(type(event)) && !predates(store, event, to.since()))
        .toList();
  }

  private static boolean predates(PinStore store, RequestEvent event, Position since) {
    return (event.number() <= since.number() && store.continues(since.history()))
        || event.at().plus(Placement.AHEAD_MAX).toEpochMilli() < since.at();
  }

  /// Agents measure the content after they have reported it, so a later size is better than none.
  private static long size(RequestEvent event, @Nullable Pin current) {
    RequestRef request = current == null ? null : current.requests().find(event.request());
    return event.size() > 0 || request == null || request.isRejected()
        ? event.size()
        : Charges.expected(current, request.mode());
  }

  private static EventType type(RequestEvent event) {
    return switch (event.kind()) {
      case PINNED -> EventType.PINNED;
      case FAILED -> EventType.FAILED;
      case REMOVED -> EventType.REMOVED;
      case EXPIRED -> EventType.EXPIRED;
    };
  }

  private static Message message(Webhook to, RequestEvent event, long size) {
    long at = event.at().toEpochMilli();
    boolean isRemoval = event.kind().isRemoval();
    // A removal has the id that release 1.0.0 gives it.
    String key =
        isRemoval
            ? event.cid() + " " + event.request() + " " + at
            : event.request() + " " + at + " " + event.number();
    return Message.of(
        to,
        type(event),
        key,
        at,
        json -> {
          json.writeStringField("cid", event.cid().toString());
          json.writeStringField("request_id", event.request().toString());
          if (!isRemoval) {
            json.writeStringField("name", event.name());
          }
          if (event.kind() == RequestEvent.Kind.PINNED) {
            json.writeObjectField("size_bytes", size == 0 ? null : size);
          } else if (event.kind() == RequestEvent.Kind.FAILED) {
            json.writeStringField("error", event.error());
          }
        });
  }
}
