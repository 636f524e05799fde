package dev.pinfold.gateway;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpDateTime;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.jspecify.annotations.Nullable;

/// Evaluates preconditions and ranges by RFC 9110, sections 13 and 14.
final class Conditions {

  private static final Pattern TAG = Pattern.compile("(W/)?\"[^\"]*\"");
  private static final Pattern RANGE = Pattern.compile("(\\d*)-(\\d*)");
  private static final String UNIT = "bytes=";

  /// The status of a response, and the offsets of its body in the representation.
  ///
  /// @param to exclusive; -1 if the length is unknown
  record Selection(int status, long from, long to) {}

  private Conditions() {}

  /// Returns the part of a representation that the request's headers select.
  ///
  /// @throws Rejection 412 or 416
  static Selection evaluate(
      HttpFields headers, String etag, @Nullable Instant modified, long length) {
    if (headers.contains(HttpHeader.IF_MATCH)
        ? !matches(headers, HttpHeader.IF_MATCH, etag, true)
        : Boolean.TRUE.equals(
            isModifiedSince(modified, headers.get(HttpHeader.IF_UNMODIFIED_SINCE)))) {
      throw new Rejection(412, "the content has changed");
    }
    if (headers.contains(HttpHeader.IF_NONE_MATCH)
        ? matches(headers, HttpHeader.IF_NONE_MATCH, etag, false)
        : Boolean.FALSE.equals(
            isModifiedSince(modified, headers.get(HttpHeader.IF_MODIFIED_SINCE)))) {
      return new Selection(304, 0, -1);
    }
    String range = headers.get(HttpHeader.RANGE);
    Selection part =
        range != null && length >= 0 && isCurrent(headers.get(HttpHeader.IF_RANGE), etag, modified)
            ? firstRange(range, length)
            : null;
    return part == null ? new Selection(200, 0, length) : part;
  }

  private static boolean matches(
      HttpFields headers, HttpHeader header, String etag, boolean strong) {
    String tags = String.join(",", headers.getValuesList(header));
    return tags.equals("*")
        || TAG.matcher(tags)
            .results()
            .anyMatch(
                tag ->
                    strong
                        ? tag.group(1) == null && tag.group().equals(etag)
                        : opaque(tag.group()).equals(opaque(etag)));
  }

  private static String opaque(String tag) {
    return tag.substring(tag.indexOf('"'));
  }

  /// Returns null if a date is absent or invalid, so that the condition is ignored.
  private static @Nullable Boolean isModifiedSince(
      @Nullable Instant modified, @Nullable String date) {
    long since = modified == null || date == null ? -1 : HttpDateTime.parseToEpoch(date);
    return (modified == null || since == -1) ? null : modified.toEpochMilli() > since;
  }

  private static boolean isCurrent(
      @Nullable String validator, String etag, @Nullable Instant modified) {
    if (validator == null || validator.contains("\"")) {
      return validator == null || validator.equals(etag);
    }
    return modified != null && HttpDateTime.parseToEpoch(validator) == modified.toEpochMilli();
  }

  /// Returns the first satisfiable range, or null if the header is to be ignored.
  private static @Nullable Selection firstRange(String header, long length) {
    if (!header.regionMatches(true, 0, UNIT, 0, UNIT.length())) {
      return null;
    }
    Selection first = null;
    boolean empty = true;
    for (String text : header.substring(UNIT.length()).split(",", -1)) {
      if (text.isBlank()) {
        continue;
      }
      empty = false;
      Matcher range = RANGE.matcher(text.strip());
      if (!range.matches() || range.group().equals("-")) {
        return null;
      }
      boolean suffix = range.group(1).isEmpty();
      long last = range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2));
      long from = suffix ? Math.max(0, length - last) : number(range.group(1));
      // No `Content-Range` can describe the suffix of an empty file.
      if (suffix ? length == 0 && last > 0 : last < from) {
        return null;
      }
      if (first == null && from < length) {
        first = new Selection(206, from, suffix ? length : Math.min(last, length - 1) + 1);
      }
    }
    if (first == null && !empty) {
      throw new Rejection(
          416, "the range is outside the content", Map.of("Content-Range", "bytes */" + length));
    }
    return first;
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }
}
