package dev.pinfold.feeds.webhooks;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.feeds.webhooks.Webhook.Position;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.KeyRange;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the store's change log and appends the resulting events to the queues of webhooks. The
/// position is saved after the events, so a crash repeats events and loses none.
///
/// Used by one thread.
final class EventCollector {

  private static final String CURSOR = "cursor";
  private static final RecordTable<Position> POSITIONS =
      RecordTable.of(RecordKind.WEBHOOK_STATE, Position.class);

  private static final int PAGE = 1_000;
  private static final int CONCURRENCY = 16;
  private static final int REMEMBERED_MAX = 100_000;

  /// How long before its commit an event may have been timestamped.
  private static final Duration COMMIT_DELAY_MAX = Duration.ofMinutes(1);

  /// Without new events, the position is saved only after it has advanced this far. Saving it is
  /// itself a change of the embedded store.
  private static final long UNSAVED_MAX = 1_000;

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

  private record Addressed(Webhook to, Message message) {}

  /// The changes of one CID within a page.
  private record Changed(Cid cid, Instant firstAt, long lastNumber) {}

  private final Supplier<MovablePinStore> stores;
  private final Registry registry;
  private final Recipients recipients;
  private final Clock clock;

  /// The ids of queued messages. Later changes of a pin yield its recent events again.
  private final Map<String, Boolean> queued =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).<String, Boolean>build().asMap();

  private Position saved;
  private boolean unsaved;
  private boolean refreshed;
  private String timeline = "";
  private @Nullable FeedFollower<Pin> follower;

  EventCollector(
      Supplier<MovablePinStore> stores, Registry registry, Recipients recipients, Clock clock) {
    this.stores = stores;
    this.registry = registry;
    this.recipients = recipients;
    this.clock = clock;
    this.saved = POSITIONS.getOrDefault(registry, CURSOR);
  }

  /// Processes one page of changes, and returns whether there may be more.
  boolean step() {
    MovablePinStore store = stores.get();
    String history = store.history();
    FeedFollower<Pin> feed = follower;
    if (feed == null || !timeline.equals(history)) {
      feed =
          FeedFollower.withoutScan(
              store, KeyRange.ALL, resume(store, history), this::skipGap, clock);
      follower = feed;
      timeline = history;
    }
    refreshed = false;
    boolean more =
        feed.follow(
            changes -> {
              // After the read, so that a webhook exists for every change that follows its
              // creation.
              recipients.refresh();
              refreshed = true;
              unsaved |= enqueue(store, history, changes);
            });
    if (!refreshed) {
      recipients.refresh();
    }
    if (unsaved
        || !saved.history().equals(history)
        || feed.number() - saved.number() >= UNSAVED_MAX) {
      Position next = new Position(history, feed.number(), clock.millis());
      saved = POSITIONS.edit(registry, CURSOR, _ -> next);
      unsaved = false;
    }
    return more;
  }

  private void skipGap() {
    recipients.refresh();
    announceGap(recipients.all(), saved, "the change log no longer contains the events");
    unsaved = true;
  }

  /// Returns the earliest position that an enabled webhook still needs.
  private long resume(MovablePinStore store, String history) {
    long end = store.lastChange();
    recipients.refresh();
    boolean continues = saved.history().equals(history);
    Predicate<Webhook> isCurrent = webhook -> webhook.since().history().equals(history);
    if (!continues) {
      announceGap(
          recipients.all().filter(isCurrent.negate()), saved, "the store was restored or migrated");
    }
    long needed =
        recipients
            .all()
            .mapToLong(each -> isCurrent.test(each) ? each.since().number() : continues ? 0 : end)
            .min()
            .orElse(end);
    return continues ? Math.max(saved.number(), needed) : needed;
  }

  private void announceGap(Stream<Webhook> affected, Position from, String reason) {
    String gap = from.history() + " " + from.number() + " " + clock.millis();
    affected.forEach(
        to -> recipients.enqueue(to, List.of(Message.missed(to, gap, clock.millis(), reason))));
  }

  /// Returns whether the changes yielded any message.
  private boolean enqueue(MovablePinStore store, String history, List<PinChange> changes) {
    Map<Cid, Changed> byCid = new LinkedHashMap<>();
    for (PinChange change : changes) {
      byCid.merge(
          change.cid(),
          new Changed(change.cid(), change.at(), change.number()),
          (first, next) -> new Changed(first.cid(), first.firstAt(), next.lastNumber()));
    }
    // Only a backlog is read in parallel, because a burst of threads delays client requests.
    int readers = Math.clamp((long) CONCURRENCY * changes.size() / PAGE, 1, CONCURRENCY);
    Map<Webhook, List<Message>> messages =
        byCid.values().stream()
            .gather(Gatherers.windowFixed(Math.max(1, Math.ceilDiv(byCid.size(), readers))))
            .gather(Gatherers.mapConcurrent(readers, some -> messages(store, history, some)))
            .flatMap(List::stream)
            .collect(
                Collectors.groupingBy(
                    Addressed::to, Collectors.mapping(Addressed::message, Collectors.toList())));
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

  private List<Addressed> messages(MovablePinStore store, String history, List<Changed> changed) {
    return changed.stream().flatMap(each -> messages(store, history, each).stream()).toList();
  }

  private List<Addressed> messages(MovablePinStore store, String history, Changed changed) {
    Cid cid = changed.cid();
    Pin pin = store.pin(cid);
    List<PinEvent> entries = store.events(cid, PinImage.EVENTS_MAX);
    List<Addressed> messages = new ArrayList<>();
    for (PinEvents.Event event :
        PinEvents.of(cid, pin, entries, changed.firstAt().minus(COMMIT_DELAY_MAX))) {
      for (Webhook to : recipients.of(event.owner())) {
        Position since = to.since();
        boolean predates =
            (since.history().equals(history) && changed.lastNumber() <= since.number())
                || event.at().plus(Placement.AHEAD_MAX).toEpochMilli() < since.at();
        if (to.wants(event.type())
            && !predates
            && !queued.containsKey(Message.idOf(to, event.type(), event.key()))) {
          messages.add(new Addressed(to, message(store, cid, pin, event, to)));
        }
      }
    }
    return messages;
  }

  private static Message message(
      PinStore store, Cid cid, @Nullable Pin pin, PinEvents.Event event, Webhook to) {
    RequestId id = event.request();
    boolean isStatus = event.type() == EventType.PINNED || event.type() == EventType.FAILED;
    PinRequest request = isStatus && id != null ? store.request(id) : null;
    return Message.of(
        to,
        event.type(),
        event.key(),
        event.at().toEpochMilli(),
        json -> {
          json.writeStringField("cid", cid.toString());
          json.writeStringField("request_id", id == null ? null : id.toString());
          if (isStatus) {
            json.writeStringField("name", request == null ? "" : request.spec().name());
          }
          if (event.type() == EventType.PINNED) {
            json.writeObjectField("size_bytes", pin == null || pin.size() == 0 ? null : pin.size());
          } else if (event.type() == EventType.FAILED) {
            json.writeStringField("error", event.error());
          }
        });
  }
}
