package dev.pinfold.http;

import java.time.InstantSource;
import java.util.Locale;
import java.util.function.Consumer;

/// Writes one access log line per completed request: time, API, caller, request line and result.
/// The query string is omitted because it may contain names and tokens.
public final class AccessLog implements RequestObserver {

  private final InstantSource clock;
  private final Consumer<String> lines;

  /// @param lines receives each line, without a line break
  public AccessLog(InstantSource clock, Consumer<String> lines) {
    this.clock = clock;
    this.lines = lines;
  }

  @Override
  public void handled(Handled request) {
    lines.accept(
        String.format(
            Locale.ROOT,
            "%s %s %s %s \"%s %s\" %d %d %.3fms %s",
            clock.instant(),
            request.api(),
            request.remoteAddress(),
            request.owner() == null ? "-" : visible(request.owner()),
            visible(request.method()),
            visible(request.rawPath()),
            request.status(),
            request.bytesSent(),
            request.nanos() / 1e6,
            request.requestId()));
  }

  /// Sanitizes client input so that it cannot forge another field or line.
  private static String visible(String text) {
    StringBuilder visible = new StringBuilder(text.length());
    text.chars()
        .map(c -> c <= ' ' || c == '"' || c == 0x7f ? '?' : c)
        .forEach(c -> visible.append((char) c));
    return visible.toString();
  }
}
