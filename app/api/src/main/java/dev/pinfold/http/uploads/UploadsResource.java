package dev.pinfold.http.uploads;

import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.Access.URL_SECRET;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.STREAM;
import static dev.pinfold.http.limit.BodyLimit.kib;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.cluster.RequestSource;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Services;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves uploads of files and CAR files, with a token or a signed URL. It passes none of the
/// client's parameters to the daemon, because some of them make it read local files or URLs.
public final class UploadsResource {

  public static final Routes<UploadsResource> ROUTES =
      new Routes<UploadsResource>()
          .add("GET /v1/uploads", OWNER_READ, RETRY, r -> r::describe)
          .add("OPTIONS /v1/uploads", OPEN, RETRY, NONE, r -> r::describeTus)
          .add("POST /v1/uploads", OWNER_PIN, ONCE, STREAM, r -> r::upload)
          .add("GET /v1/uploads/{secret}", URL_SECRET, RETRY, r -> r.tus::get)
          .add("PATCH /v1/uploads/{secret}", URL_SECRET, ONCE, STREAM, r -> r.tus::patch)
          .add("POST /v1/uploads/{secret}", URL_SECRET, ONCE, STREAM, r -> r.tus::override)
          .add("DELETE /v1/uploads/{secret}", URL_SECRET, ONCE, NONE, r -> r.tus::delete)
          .add("GET /v1/unfinished-uploads", OWNER_READ, RETRY, r -> r::listUnfinished)
          .add("DELETE /v1/unfinished-uploads/{id}", OWNER_PIN, ONCE, NONE, r -> r::cancel)
          .add("POST /v1/upload-urls", OWNER_PIN, ONCE, kib(16), r -> r::createUrl)
          .add("OPTIONS /v1/upload-urls/{secret}", URL_SECRET, RETRY, NONE, r -> r::describeUrl)
          .add("POST /v1/upload-urls/{secret}", URL_SECRET, ONCE, STREAM, r -> r::uploadToUrl);

  private static final Duration URL_LIFETIME = Duration.ofMinutes(10);
  private static final int SETTING_CHARS_MAX = 1_024;

  private final Services services;
  private final Owners owners;
  private final UploadHandler handler;
  private final ResumableUploads resumable;
  private final TusResource tus;
  private final UploadUrls urls;
  private final UploadLinks links;
  private final String defaultOwner;

  /// @param defaultOwner the owner of an operator's uploads, created if necessary
  public UploadsResource(
      Services services,
      UploadHandler handler,
      ResumableUploads resumable,
      UploadLinks links,
      String defaultOwner) {
    this.services = services;
    this.owners = services.owners();
    this.handler = handler;
    this.resumable = resumable;
    this.tus = new TusResource(services, resumable, links);
    this.urls = new UploadUrls(services);
    this.links = links;
    this.defaultOwner = defaultOwner;
  }

  private void describe(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(
        Json.document(json ->
            json.beginObject()
                .bool("enabled", handler.isEnabled())
                .text("gateway_url", links.gatewayUrl())
                .endObject()));
  }

  private void describeTus(Exchange exchange) {
    tus.describe(exchange, Long.MAX_VALUE);
  }

  private void upload(Exchange exchange) {
    Parameters parameters = UploadSettings.parameters(exchange.query());
    String query = Objects.requireNonNullElse(exchange.rawQuery(), "");
    boolean isTus = TusResource.isCreation(exchange);
    // `pinfold add` encodes names, and cannot say so because earlier servers reject the parameter.
    // Its length and boundary identify it, even behind a proxy that replaces the User-Agent.
    boolean cli =
        parameters.text("length") != null
            && parameters.text("file-names") == null
            && String.valueOf(exchange.header("Content-Type"))
                .matches(".*boundary=\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    UploadSettings settings = UploadSettings.parse(cli ? query + "&file-names=encoded" : query);
    long length = parameters.number("length", 0, 0, Long.MAX_VALUE);
    Owner owner = owner(exchange, parameters.text("owner"));
    handler.checkEnabled();
    UploadGrant grant = UploadGrant.of(exchange.principal(), owner, query, true, owners.tokens());
    if (isTus) {
      tus.create(
          exchange,
          owner.number() + "-" + UploadSecrets.random(),
          grant,
          Long.MAX_VALUE,
          "uploads/",
          () -> {});
      return;
    }
    respond(
        exchange,
        grant,
        handler.upload(
            new RequestSource(exchange, length),
            () -> {
              // The token may be revoked during a long upload.
              exchange.principalNow();
              return owners.require(owner.number());
            },
            settings.content(),
            settings.name()));
  }

  private void respond(Exchange exchange, UploadGrant grant, List<Root> roots) {
    exchange.answer(
        201,
        "application/json",
        Json.document(json -> {
          links.writeRoots(services, grant, roots, json.beginObject());
          json.endObject();
        }));
  }

  private Owner owner(Exchange exchange, @Nullable String name) {
    Scope scope = Scope.of(exchange, owners);
    Owner caller = scope.only();
    if (name != null) {
      return scope.owner(name);
    }
    return caller == null ? owners.ensure(defaultOwner) : caller;
  }

  // ---- unfinished uploads

  private void listUnfinished(Exchange exchange) {
    String name = Parameters.of(exchange, "owner").text("owner");
    Scope scope = Scope.of(exchange, owners);
    Owner owner =
        name != null
            ? scope.owner(name)
            : scope.only() != null ? scope.only() : owners.find(defaultOwner);
    List<Reservations.Entry> entries = new ArrayList<>();
    if (owner != null) {
      services.reservations().refresh(owner.number());
      entries.addAll(services.reservations().of(owner.number()));
      entries.sort(Comparator.comparingLong(Reservations.Entry::createdMillis));
    }
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("uploads");
          entries.forEach(entry -> write(entry, json));
          json.endArray().endObject();
        }));
  }

  private void write(Reservations.Entry entry, JsonWriter json) {
    UploadRecord record = UploadRecord.find(services.registry(), entry.id());
    json.beginObject()
        .text("id", entry.id())
        .text("name", record == null ? "" : record.name())
        .number("reserved_bytes", entry.bytes())
        .text("created_at", Rfc3339.format(Instant.ofEpochMilli(entry.createdMillis())))
        .text("expires_at", record == null ? null : Rfc3339.format(record.expires()))
        .endObject();
  }

  private void cancel(Exchange exchange) {
    Parameters.of(exchange);
    String id = exchange.path("id");
    if (!id.matches(UploadSecrets.ID)
        || !Scope.of(exchange, owners).has(UploadSecrets.owner(id))
        || !resumable.cancel(UploadSecrets.owner(id), id)) {
      throw UploadErrors.notFound();
    }
    exchange.empty(204);
  }

  // ---- signed URLs

  private void createUrl(Exchange exchange) {
    Parameters.of(exchange);
    Members body =
        Members.body(exchange)
            .only(
                "bytes_max",
                "expires_in",
                "expires_at",
                "owner",
                "name",
                "format",
                "wrap",
                "cid_version",
                "file_names",
                "class",
                "tier");
    body.object().required("bytes_max");
    long bytesMax = body.number("bytes_max", 0, 1, resumable.lengthMax());
    Instant expires = expiry(body, exchange.principal());
    String query = query(body);
    Owner owner = owner(exchange, body.has("owner") ? body.required("owner", 64) : null);
    owner.checkMayWrite();
    UploadSettings.parse(query).check(services.pins(), handler, owner);
    String base = links.base(exchange);
    String secret =
        urls.create(
            UploadGrant.of(exchange.principal(), owner, query, false, owners.tokens()),
            bytesMax,
            expires);
    exchange.setHeader("Cache-Control", "no-store");
    exchange.answer(
        201,
        "application/json",
        Json.document(json ->
            json.beginObject()
                .text("url", base + "/v1/upload-urls/" + secret)
                .text("expires_at", Rfc3339.format(expires))
                .endObject()));
  }

  private Instant expiry(Members body, Principal caller) {
    Instant given = body.end("expires_at", "expires_in", services.clock());
    Instant now = services.clock().instant();
    Instant expires = given == null ? now.plus(URL_LIFETIME) : given;
    if (expires.isAfter(now.plus(UploadRecord.LIFETIME))) {
      throw Members.invalid(
          body.has("expires_at") ? "$.expires_at" : "$.expires_in",
          Rfc3339.format(expires),
          "at most 24 hours from now");
    }
    return owners.tokens().limitExpiry(caller.tokenHash(), expires).truncatedTo(ChronoUnit.SECONDS);
  }

  /// Converts the settings of a signed URL to the query of an upload.
  private static String query(Members body) {
    StringBuilder query =
        new StringBuilder("wrap=" + body.bool("wrap", false))
            .append("&cid-version=")
            .append(body.number("cid_version", 1, 0, 1));
    for (String field : List.of("name", "format", "file_names", "class", "tier")) {
      if (body.has(field)) {
        query.append('&').append(field.replace('_', '-')).append('=');
        query.append(URLEncoder.encode(body.required(field, SETTING_CHARS_MAX), UTF_8));
      }
    }
    return query.toString();
  }

  private UploadUrls.Url authorize(Exchange exchange) {
    UploadUrls.Url url = urls.require(exchange.path("secret"));
    exchange.actAs(url.grant()::principal);
    Parameters.of(exchange);
    return url;
  }

  private void describeUrl(Exchange exchange) {
    tus.describe(exchange, authorize(exchange).bytesMax());
  }

  private void uploadToUrl(Exchange exchange) {
    boolean isTus = TusResource.isCreation(exchange);
    UploadUrls.Url url = authorize(exchange);
    handler.checkEnabled();
    if (isTus) {
      tus.create(
          exchange,
          url.id(),
          url.grant(),
          url.bytesMax(),
          "../uploads/",
          () -> urls.remove(url.id()));
      return;
    }
    SignedForm form = new SignedForm(exchange, url, services);
    List<Root> roots = exchange.principal().actor().call(() -> form.upload(handler));
    urls.remove(url.id());
    respond(exchange, url.grant(), roots);
  }
}
