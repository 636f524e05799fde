package dev.pinfold.http.admin.pins;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.form.FormConverter.Dialect;
import dev.pinfold.http.json.Json;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves uploads of files and CAR files, also with an owner's token. It passes none of the
/// client's parameters to the daemon, because some of them make it read local files or URLs.
///
/// @param gateway the base URL of links to the content; null for no links
/// @param defaultOwner the owner of an operator's uploads, created if necessary
public record UploadsResource(
    UploadHandler uploads, Owners owners, @Nullable URI gateway, String defaultOwner) {

  public void describe(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .bool("enabled", uploads.isEnabled())
                    .text("gateway_url", gatewayUrl())
                    .endObject()));
  }

  private @Nullable String gatewayUrl() {
    return gateway == null ? null : gateway.toString().replaceFirst("/$", "");
  }

  public void upload(Exchange exchange) {
    Parameters parameters =
        Parameters.of(
            exchange,
            "owner",
            "name",
            "format",
            "wrap",
            "cid-version",
            "length",
            "file-names",
            "class",
            "tier");
    String format = Objects.requireNonNullElse(parameters.text("format"), "unixfs");
    if (!format.equals("unixfs") && !format.equals("car")) {
      throw Parameters.invalid("format", format, "unixfs or car");
    }

    UploadHandler.Content content =
        new UploadHandler.Content(
            format.equals("car"),
            parameters.flag("wrap"),
            (int) parameters.number("cid-version", 1, 0, 1),
            parameters.number("length", 0, 0, Long.MAX_VALUE),
            dialect(exchange, parameters));
    int owner = owner(exchange, parameters.text("owner")).number();
    List<UploadHandler.Root> roots =
        uploads.upload(
            exchange,
            () -> {
              // The token may be revoked during a long upload.
              exchange.principalNow();
              return owners.require(owner);
            },
            content,
            Objects.requireNonNullElse(parameters.text("name"), ""));
    String base = gatewayUrl();
    exchange.answer(
        201,
        "application/json",
        Json.document(
            json -> {
              json.beginObject().beginArray("roots");
              for (UploadHandler.Root root : roots) {
                json.beginObject()
                    .text("cid", root.cid().toString())
                    .text("file", root.file())
                    .text("url", base == null ? null : base + "/ipfs/" + root.cid())
                    .endObject();
              }
              json.endArray().endObject();
            }));
  }

  private static Dialect dialect(Exchange exchange, Parameters parameters) {
    // `pinfold add` encodes names, and cannot say so because earlier servers reject the parameter.
    // Its length and boundary identify it, even behind a proxy that replaces the User-Agent.
    boolean cli =
        parameters.text("length") != null
            && String.valueOf(exchange.header("Content-Type"))
                .matches(".*boundary=\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    String names =
        Objects.requireNonNullElse(parameters.text("file-names"), cli ? "encoded" : "literal");
    return switch (names) {
      case "literal" -> Dialect.BROWSER;
      case "encoded" -> Dialect.ENCODED;
      default -> throw Parameters.invalid("file-names", names, "literal or encoded");
    };
  }

  private Owner owner(Exchange exchange, @Nullable String name) {
    Scope scope = Scope.of(exchange, owners);
    Owner caller = scope.only();
    if (name != null) {
      return scope.owner(name);
    }
    return caller == null ? owners.ensure(defaultOwner) : caller;
  }
}
