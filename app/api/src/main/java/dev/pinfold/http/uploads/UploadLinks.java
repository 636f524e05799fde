package dev.pinfold.http.uploads;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.GatewayLinks;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Builds the absolute URLs in the responses to uploads.
///
/// @param gateway the base URL of links to the content; null for no links
/// @param ports the listeners, by the names of their APIs
/// @param needsAffinity whether an upload's URL works only on the server that has its bytes
public record UploadLinks(@Nullable URI gateway, Map<String, Port> ports, boolean needsAffinity) {

  private static final Pattern HOST = Pattern.compile("[\\w.:\\[\\]-]{1,260}");
  private static final Pattern SCHEME = Pattern.compile("https?");
  private static final Pattern PREFIX = Pattern.compile("(?:/[\\w.~%-]{1,100}){1,10}/?");

  /// A listener.
  ///
  /// @param url the configured public URL, or null
  public record Port(@Nullable URI url, boolean tls) {}

  /// Returns the URL of the port that received a request, without a final slash. It may come from
  /// the request's headers, which is safe because only that caller receives it.
  String base(Exchange exchange) {
    Port port = Objects.requireNonNull(ports.get(exchange.api()));
    if (port.url() != null) {
      return withoutSlash(port.url().toString());
    }
    String host = header(exchange, "X-Forwarded-Host", HOST, header(exchange, "Host", HOST, ""));
    if (host.isEmpty()) {
      throw UploadErrors.invalidHeader("Host", "a host name or address, and optionally a port");
    }
    return header(exchange, "X-Forwarded-Proto", SCHEME, port.tls() ? "https" : "http")
        + "://"
        + host
        + withoutSlash(header(exchange, "X-Forwarded-Prefix", PREFIX, ""));
  }

  private static String header(Exchange exchange, String name, Pattern valid, String otherwise) {
    String first = Objects.requireNonNullElse(exchange.header(name), "").split(",", 2)[0].strip();
    return valid.matcher(first).matches() ? first : otherwise;
  }

  private static String withoutSlash(String url) {
    return url.replaceFirst("/$", "");
  }

  @Nullable String gatewayUrl() {
    return gateway == null ? null : withoutSlash(gateway.toString());
  }

  /// Writes the field `roots`.
  void writeRoots(Services services, UploadGrant grant, List<Root> roots, JsonWriter json) {
    GatewayLinks links = new GatewayLinks(services, gateway);
    json.beginArray("roots");
    for (Root root : roots) {
      json.beginObject()
          .text("cid", root.cid().toString())
          .text("file", root.file())
          .text(
              "url",
              gateway == null
                  ? null
                  : links.offer(grant.reader(), grant.owner(), root.cid(), List.of()).url())
          .endObject();
    }
    json.endArray();
  }
}
