package dev.pinfold.pins.documents;

import dev.pinfold.base.access.Actor;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.requests.RequestIds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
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
/// *<number>:<7>       its request: the milliseconds relative to the first time, and the tie
/// !<8>                its actor, as the ID of a token
/// &<length>:<text>    its actor, as a name
/// <<offset>           its request, which is at this offset of the log
/// ><offset>           its actor, which is at this offset of the log
/// ```
///
/// `<7>` and `<8>` are that many base64url digits. Each command rewrites the log in a pin's
/// document, so these forms are as short as possible.
final class EventLog {
  /// The field with the log, in a pin's document and in the collection `events`.
  static final String FIELD = "log";

  private static final int RADIX = Character.MAX_RADIX;
  private static final String BASE64 =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int TIE_DIGITS = 7;
  private static final int TOKEN_DIGITS = 8;
  private static final Pattern TOKEN = Pattern.compile(Actor.TOKEN + "[0-9a-f]{12}");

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
      appendDetails(out, event, first);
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
  }

  private static void appendDetails(StringBuilder out, PinEvent event, long first) {
    EventDetails details = EventDetails.of(event);
    RequestId request = details.request();
    String actor = details.actor();
    String text = request != null && EventDetails.isRemoval(event.kind()) ? "" : details.text();
    if ((request != null && request.owner() != event.owner())
        || "".equals(actor)
        || !details(event.kind(), text, request, actor).equals(event.details())) {
      // The short forms cannot represent it.
      appendString(out, '~', event.details());
      return;
    }
    appendString(out, '~', text);
    if (request != null) {
      String time = Long.toString(request.millis() - first, RADIX);
      appendOnce(out, '<', "*" + time + ":" + base64(RequestIds.tie(request), TIE_DIGITS));
    }
    if (actor != null && TOKEN.matcher(actor).matches()) {
      long id = Long.parseLong(actor.substring(Actor.TOKEN.length()), 16);
      appendOnce(out, '>', "!" + base64(id, TOKEN_DIGITS));
    } else if (actor != null) {
      appendOnce(out, '>', "&" + Integer.toString(actor.length(), RADIX) + ":" + actor);
    }
  }

  private static String details(
      PinEvent.Kind kind, String text, @Nullable RequestId request, @Nullable String actor) {
    boolean removal = request != null && EventDetails.isRemoval(kind);
    return new EventDetails(removal ? String.valueOf(request) : text, request, actor).encode(kind);
  }

  /// Appends a token, or its offset if the log already contains it.
  private static void appendOnce(StringBuilder out, char reference, String token) {
    int offset = out.indexOf(token);
    out.append(offset < 0 ? token : reference + Integer.toString(offset, RADIX));
  }

  private static String base64(long value, int digits) {
    StringBuilder out = new StringBuilder(digits);
    for (int digit = digits - 1; digit >= 0; digit--) {
      out.append(BASE64.charAt((int) (value >>> (6 * digit)) & 63));
    }
    return out.toString();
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
      String text = in.string('~');
      RequestId request = in.follow('<').request(first, owner);
      String details = details(kind, text, request, in.follow('>').actor());
      events.add(new PinEvent(Instant.ofEpochMilli(time), kind, owner, peer, details));
    }
    return events;
  }

  /// Returns a reader at the offset if a reference comes next, and otherwise this reader.
  private EventLog follow(char reference) {
    return skip(reference) ? new EventLog(text, (int) number()) : this;
  }

  private @Nullable RequestId request(long first, int owner) {
    if (!skip('*')) {
      return null;
    }
    long millis = first + number();
    at++;
    return RequestId.of(millis, owner, readBase64(TIE_DIGITS));
  }

  private @Nullable String actor() {
    if (skip('!')) {
      return Actor.TOKEN + HexFormat.of().toHexDigits(readBase64(TOKEN_DIGITS), 12);
    }
    String name = string('&');
    return name.isEmpty() ? null : name;
  }

  private long readBase64(int digits) {
    long value = 0;
    for (int digit = 0; digit < digits; digit++) {
      value = (value << 6) | BASE64.indexOf(text.charAt(at++));
    }
    return value;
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
