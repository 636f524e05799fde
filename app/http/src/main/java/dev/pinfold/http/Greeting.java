package dev.pinfold.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Answers `GET /`: who opens an API in a browser reads what it is and where to go; a program gets
/// the same as plain text.
///
/// @param title of the API
/// @param about what speaks to it, in one sentence
/// @param example a command to try
/// @param paths that a browser can show, each with what it is behind a space
public record Greeting(String title, String about, String example, List<String> paths)
    implements Handler {

  private static final Pattern HOST = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:]+])(?::\\d+)?");
  private static final Pattern ANY_HOST = Pattern.compile("(?<=//)(0\\.0\\.0\\.0|\\[[0:]+])");

  public Greeting {
    paths = List.copyOf(paths);
  }

  @Override
  public void handle(Exchange exchange) {
    exchange.setHeader("Vary", "Accept");
    if (isForBrowser(exchange)) {
      exchange.setHeader(
          "Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
      exchange.answer(200, "text/html; charset=utf-8", page());
    } else {
      exchange.answer(200, "text/plain; charset=utf-8", text());
    }
  }

  /// Whether a request asks for a page.
  public static boolean isForBrowser(Exchange exchange) {
    String accept = exchange.header("Accept");
    return accept != null && accept.contains("text/html");
  }

  /// The same with a link to the console.
  ///
  /// @param console null if there is none; a host that stands for all addresses is replaced by the
  ///     one that was asked
  public Handler linking(@Nullable URI console) {
    if (console == null) {
      return this;
    }
    return exchange -> {
      Matcher asked = HOST.matcher(Objects.requireNonNullElse(exchange.header("Host"), ""));
      String link =
          ANY_HOST
              .matcher(console.toString())
              .replaceFirst(asked.matches() ? asked.group(1) : "localhost");
      List<String> more = new ArrayList<>(paths);
      more.add(link + " is the console");
      new Greeting(title, about, example, more).handle(exchange);
    };
  }

  private byte[] page() {
    StringBuilder links = new StringBuilder();
    for (String path : paths) {
      String[] words = path.split(" ", 2);
      links.append("<li><a href=\"%1$s\">%1$s</a> %2$s%n".formatted(words[0], words[1]));
    }
    String page =
        """
        <!DOCTYPE html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>%1$s · Pinfold</title>
        <style>
        :root { color-scheme: light dark }
        body { font: 1rem/1.6 system-ui, sans-serif; max-width: 42rem; margin: 4rem auto; padding: 0 1rem }
        pre { padding: .8rem 1rem; overflow-x: auto; background: color-mix(in srgb, currentcolor 8%%, transparent) }
        </style>
        <h1>%1$s</h1>
        <p>This is Pinfold. %2$s</p>
        <pre>%3$s</pre>
        <ul>
        %4$s</ul>
        </html>
        """
            .formatted(title, about, example, links);
    return page.getBytes(StandardCharsets.UTF_8);
  }

  private byte[] text() {
    return (title
            + "\n\nThis is Pinfold. "
            + about
            + "\n\n  "
            + example
            + "\n\n"
            + String.join("\n", paths)
            + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }
}
