package dev.pinfold.pins.documents;

import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.pins.PinEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes the events of a CID as a document in the collection `events`, with the CID as its id:
///
/// ```
/// events [[<milliseconds>, <kind>, <owner>, "<peer>", "<details>"]]    oldest first, in format 4
/// log       the events as an EventLog, in format 5
/// gone      the time of the last event, if it removed the pin
/// ```
///
/// In format 4, the [request and actor][EventDetails] are a sixth element.
///
/// In format 5, the newest events are in the pin's own document, which a command writes anyway.
/// They move here when they outgrow [#RECENT_CHARS_MAX], and when the pin is removed.
final class EventsDocument {

  /// The most events of a CID, apart from recent removals.
  static final int EVENTS_MAX = 50;

  /// Removals of requests leave no other trace, so up to this many outlast the limit above for
  /// [#REMOVALS_KEPT]. Readers of the change feed then still find them.
  private static final int REMOVALS_MAX = 200;

  private static final Duration REMOVALS_KEPT = Duration.ofHours(1);

  /// Member with the time of the pin's removal.
  static final String GONE = "gone";

  private static final int RECENT_CHARS_MAX = 200;

  private EventsDocument() {}

  /// Records the events of a command. The caller has locked the pin.
  ///
  /// @param recent the log in the pin's document
  /// @param gone whether the pin is absent after the command
  /// @return the new log for the pin's document
  static String append(
      DatabaseTransaction transaction,
      String id,
      String recent,
      List<PinEvent> events,
      boolean gone,
      PeerAliases aliases) {
    if (!gone) {
      String longer = EventLog.append(recent, events, aliases);
      if (longer.length() <= RECENT_CHARS_MAX) {
        return longer;
      }
    }
    if (!recent.isEmpty() || !events.isEmpty()) {
      transaction.lockForUpdate(DocumentPinStore.EVENTS, id);
      List<PinEvent> all =
          new ArrayList<>(history(transaction.read(DocumentPinStore.EVENTS, id), recent, aliases));
      all.addAll(events);
      transaction.put(DocumentPinStore.EVENTS, id, out -> write(all, gone, aliases, out));
    }
    return "";
  }

  /// Returns the retained events of a CID, oldest first.
  ///
  /// @param recent the log in the pin's document
  static List<PinEvent> history(
      @Nullable ValueReader document, String recent, PeerAliases aliases) {
    List<PinEvent> all = document == null ? new ArrayList<>() : decodeArray(document);
    all.addAll(EventLog.decode(EventLog.in(document), aliases));
    all.addAll(EventLog.decode(recent, aliases));
    return kept(all);
  }

  /// @param gone whether the last of them removed the pin
  static void write(List<PinEvent> events, boolean gone, PeerAliases aliases, ValueWriter out) {
    out.beginObject();
    out.name(EventLog.FIELD).string(EventLog.append("", kept(events), aliases));
    if (gone) {
      out.name(GONE).integer(events.getLast().at().toEpochMilli());
    }
    out.end();
  }

  private static List<PinEvent> kept(List<PinEvent> events) {
    int surplus = events.size() - EVENTS_MAX;
    if (surplus <= 0) {
      return events;
    }
    Instant oldest = events.getLast().at().minus(REMOVALS_KEPT);
    List<PinEvent> kept = new ArrayList<>();
    for (PinEvent event : events.subList(0, surplus)) {
      if ((event.kind() == PinEvent.Kind.RELEASED || event.kind() == PinEvent.Kind.EXPIRED)
          && event.at().isAfter(oldest)) {
        kept.add(event);
      }
    }
    kept.subList(0, Math.max(0, kept.size() - REMOVALS_MAX)).clear();
    kept.addAll(events.subList(surplus, events.size()));
    return kept;
  }

  private static List<PinEvent> decodeArray(ValueReader document) {
    List<PinEvent> events = new ArrayList<>();
    for (ValueReader member = document.children(); member.next(); ) {
      if (member.name().equals("events")) {
        for (ValueReader event = member.children(); event.next(); ) {
          ValueReader parts = event.children();
          events.add(
              new PinEvent(
                  Instant.ofEpochMilli(next(parts).integer()),
                  PinEvent.Kind.of((int) next(parts).integer()),
                  (int) next(parts).integer(),
                  next(parts).string(),
                  next(parts).string() + (parts.next() ? parts.string() : "")));
        }
      }
    }
    return events;
  }

  private static ValueReader next(ValueReader parts) {
    parts.next();
    return parts;
  }
}
