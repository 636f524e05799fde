package dev.pinfold.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves `GET /` with a short description of the API and useful links, as HTML for browsers and as
/// plain text otherwise.
/// @param title the API's name
/// @param about one sentence about its clients
/// @param example a command to try
/// @param paths paths that a browser can open, each followed by a space and a description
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

  /// Returns whether the request accepts HTML.
  public static boolean isForBrowser(Exchange exchange) {
    return acceptsHtml(exchange.header("Accept"));
  }

  /// Returns whether the value of an `Accept` header lists HTML.
  public static boolean acceptsHtml(@Nullable String accept) {
    return accept != null && accept.contains("text/html");
  }

  /// Returns this greeting with a link to the console.
  /// @param console the console's URL, or null for no link; a wildcard host is replaced by the
  ///     request's host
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
      more.add(link + " serves the web console");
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
