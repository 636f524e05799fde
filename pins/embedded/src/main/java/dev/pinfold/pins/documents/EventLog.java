package dev.pinfold.pins.documents;

import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes events as a string to which more can be appended without decoding it. The string is a
/// sequence of these tokens, with numbers in lower-case base 36:
///
/// ```
/// @<milliseconds>     the time of the following events; later times are relative to the first
/// A to Z              starts an event; A is the kind with the number 0
/// #<owner>            its owner
/// |<number>           its peer, as an alias
/// =<length>:<text>    its peer, as a name
/// ~<length>:<text>    its details; lengths are in UTF-16 code units
/// ```
final class EventLog {
  /// The field with the log, in a pin's document and in the collection `events`.
  static final String FIELD = "log";

  private static final int RADIX = Character.MAX_RADIX;

  private final String text;
  private int at;

  private EventLog(String text, int at) {
    this.text = text;
    this.at = at;
  }

  /// Returns the log in a document, which is empty if the document or the field is absent.
  static String in(@Nullable ValueReader document) {
    if (document != null) {
      for (ValueReader field = document.children(); field.next(); ) {
        if (field.name().equals(FIELD)) {
          return field.string();
        }
      }
    }
    return "";
  }

  static String append(String log, List<PinEvent> events, PeerAliases aliases) {
    StringBuilder out = new StringBuilder(log);
    long first = log.isEmpty() ? 0 : new EventLog(log, 1).number();
    Instant last = null;
    for (PinEvent event : events) {
      if (!event.at().equals(last)) {
        last = event.at();
        long relative = last.toEpochMilli() - first;
        first = out.isEmpty() ? relative : first;
        out.append('@').append(Long.toString(relative, RADIX));
      }
      append(out, event, event.peer().isEmpty() ? "" : aliases.assign(event.peer()));
    }
    return out.toString();
  }

  private static void append(StringBuilder out, PinEvent event, String peer) {
    out.append((char) ('A' + event.kind().number()));
    if (event.owner() != 0) {
      out.append('#').append(Integer.toString(event.owner(), RADIX));
    }
    if (PeerAliases.isAlias(peer)) {
      out.append(peer);
    } else {
      appendString(out, '=', peer);
    }
    appendString(out, '~', event.details());
  }

  private static void appendString(StringBuilder out, char tag, String value) {
    if (!value.isEmpty()) {
      out.append(tag).append(Integer.toString(value.length(), RADIX)).append(':').append(value);
    }
  }

  /// Returns the events of a log, oldest first.
  static List<PinEvent> decode(String log, PeerAliases aliases) {
    List<PinEvent> events = new ArrayList<>();
    EventLog in = new EventLog(log, 0);
    long first = in.skip('@') ? in.number() : 0;
    long time = first;
    while (in.at < log.length()) {
      time = in.skip('@') ? first + in.number() : time;
      PinEvent.Kind kind = PinEvent.Kind.of(log.charAt(in.at++) - 'A');
      int owner = in.skip('#') ? (int) in.number() : 0;
      String peer =
          in.skip(PinDocument.SEPARATOR)
              ? aliases.peer(PinDocument.SEPARATOR + in.digits())
              : in.string('=');
      events.add(new PinEvent(Instant.ofEpochMilli(time), kind, owner, peer, in.string('~')));
    }
    return events;
  }

  private boolean skip(char tag) {
    boolean found = at < text.length() && text.charAt(at) == tag;
    at += found ? 1 : 0;
    return found;
  }

  private String digits() {
    int start = at;
    while (at < text.length() && isDigit(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  private static boolean isDigit(char c) {
    return c == '-' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z');
  }

  private long number() {
    return Long.parseLong(digits(), RADIX);
  }

  private String string(char tag) {
    if (!skip(tag)) {
      return "";
    }
    int length = (int) number();
    at += 1 + length;
    return text.substring(at - length, at);
  }
}
