package dev.pinfold.cql.pins.changes;

import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Encodes the events of one change as one text cell. Each event is
/// `KIND,MILLIS,OWNER,LENGTH,LENGTH,` followed by its peer and its details. `MILLIS` counts from a
/// base time, and the lengths are those of the two strings, in UTF-16 code units.
///
/// The encoding is text so that it fits an existing column, and needs no schema change.
final class PackedEvents {

  private final String text;
  private int position;

  private PackedEvents(String text) {
    this.text = text;
  }

  static String encode(Instant base, List<PinEvent> events) {
    StringBuilder text = new StringBuilder();
    for (PinEvent event : events) {
      text.append(event.kind().number()).append(',');
      text.append(event.at().toEpochMilli() - base.toEpochMilli()).append(',');
      text.append(event.owner()).append(',');
      text.append(event.peer().length()).append(',');
      text.append(event.details().length()).append(',');
      text.append(event.peer()).append(event.details());
    }
    return text.toString();
  }

  static List<PinEvent> decode(Instant base, String text) {
    PackedEvents reader = new PackedEvents(text);
    List<PinEvent> events = new ArrayList<>();
    while (reader.position < text.length()) {
      events.add(reader.event(base));
    }
    return events;
  }

  private PinEvent event(Instant base) {
    PinEvent.Kind kind = PinEvent.Kind.of(Math.toIntExact(number()));
    Instant at = base.plusMillis(number());
    int owner = Math.toIntExact(number());
    long peerLength = number();
    long detailsLength = number();
    return new PinEvent(at, kind, owner, string(peerLength), string(detailsLength));
  }

  private long number() {
    int start = position;
    position = text.indexOf(',', start) + 1;
    return Long.parseLong(text, start, position - 1, 10);
  }

  private String string(long length) {
    int start = position;
    position += Math.toIntExact(length);
    return text.substring(start, position);
  }
}
