package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueWriter;
import dev.pinfold.pins.PinEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Encodes the events of a CID as a document in the collection `events`, with the CID as its id:
///
/// ```
/// events [[<milliseconds>, <kind>, <owner>, "<peer>", "<details>"]]    oldest first
/// gone      the time of the last event, if it removed the pin
/// ```
final class EventsDocument {

  /// The most events of a CID, apart from recent removals.
  static final int EVENTS_MAX = 50;

  /// Removals of requests leave no other trace, so up to this many outlast the limit above for
  /// [#REMOVALS_KEPT]. Readers of the change feed then still find them.
  private static final int REMOVALS_MAX = 200;

  private static final Duration REMOVALS_KEPT = Duration.ofHours(1);

  /// Member with the time of the pin's removal.
  static final String GONE = "gone";

  private EventsDocument() {}

  /// @param gone whether the last of them removed the pin
  static void write(List<PinEvent> events, boolean gone, ValueWriter out) {
    out.beginObject();
    out.name("events").beginArray();
    long last = 0;
    for (PinEvent event : kept(events)) {
      out.beginArray();
      last = event.at().toEpochMilli();
      out.integer(last);
      out.integer(event.kind().number());
      out.integer(event.owner());
      out.string(event.peer());
      out.string(event.details());
      out.end();
    }
    out.end();
    if (gone) {
      out.name(GONE).integer(last);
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

  static List<PinEvent> decode(ValueReader document) {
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
                  next(parts).string()));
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
