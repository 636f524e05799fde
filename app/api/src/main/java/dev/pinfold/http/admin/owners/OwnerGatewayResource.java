package dev.pinfold.http.admin.owners;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PathSegment;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.access.SignedLink;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the routes for an owner's gateway settings and signed links.
public final class OwnerGatewayResource {
  private static final long BYTES_MAX = 1L << 60;

  /// A lower rate would pause a response for longer than clients wait.
  private static final long RATE_MIN = 64 << 10;

  private static final int TEXT_CHARS_MAX = 2_048;
  private static final Duration LINK_LIFETIME = Duration.ofHours(1);

  private final Services services;
  private final OwnerGateways gateways;
  private final @Nullable URI base;
  private final Audit audit;
  private final SecureRandom random = new SecureRandom();

  /// @param base the gateway's public URL; null if it is unknown
  public OwnerGatewayResource(Services services, @Nullable URI base, Audit audit) {
    this.services = services;
    this.gateways = new OwnerGateways(services.registry());
    this.base = base;
    this.audit = audit;
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    answer(exchange, Scope.of(exchange, services.owners()).owner(exchange.path("name")));
  }

  public void change(Exchange exchange) {
    Owner owner = writable(exchange);
    Members body =
        Members.body(exchange)
            .only("host", "site", "access", "egress_bytes_max", "egress_bytes_per_second");
    Principal caller = exchange.principal();
    if ((caller.confined() || caller.right() != Right.ADMINISTER)
        && Stream.of("host", "egress_bytes_max", "egress_bytes_per_second")
            .anyMatch(body.object().members()::containsKey)) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "Only an administrator can change an owner's gateway host and egress limits.")
          .raise();
    }
    GatewaySettings after =
        gateways.change(
            owner.number(), old -> changed(old, body), services.clock().instant(), random);
    audit.note(
        exchange,
        AuditEvent.Kind.OWNER_CHANGED,
        owner.name(),
        "gateway host '%s', site '%s', access %s, egress_bytes_max %s, egress_bytes_per_second %s"
            .formatted(
                after.host(),
                after.site(),
                access(after),
                after.bytesMax(),
                after.bytesPerSecond()));
    answer(exchange, owner);
  }

  private static GatewaySettings changed(GatewaySettings old, Members body) {
    String access = body.text("access", access(old), TEXT_CHARS_MAX);
    if (!access.equals("public") && !access.equals("restricted")) {
      throw Members.invalid("access", access, "public or restricted");
    }
    long rate = body.number("egress_bytes_per_second", old.bytesPerSecond(), 0, BYTES_MAX);
    if (rate > 0 && rate < RATE_MIN) {
      throw Members.invalid("egress_bytes_per_second", rate, "0, or at least " + RATE_MIN);
    }
    String host = clearable(body, "host", old.host()).toLowerCase(Locale.ROOT);
    String site = clearable(body, "site", host.isEmpty() ? "" : old.site());
    if (host.isEmpty() && !site.isEmpty()) {
      throw Members.invalid("site", site, "no site until the operator has set the owner's host");
    }
    return new GatewaySettings(
        host,
        site,
        access.equals("restricted"),
        body.number("egress_bytes_max", old.bytesMax(), 0, BYTES_MAX),
        rate);
  }

  /// A JSON null clears the value, like an empty string.
  private static String clearable(Members body, String name, String old) {
    return body.object().members().containsKey(name) ? body.text(name, "", TEXT_CHARS_MAX) : old;
  }

  private static String access(GatewaySettings settings) {
    return settings.restricted() ? "restricted" : "public";
  }

  public void createLink(Exchange exchange) {
    Owner owner = writable(exchange);
    if (!exchange.principal().limits().networks().isEmpty()) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "A token that is limited to source networks cannot create a signed link, because the"
                  + " link would be valid from any network.")
          .raise();
    }
    Members body = Members.body(exchange).only("path", "expires_at", "expires_in");
    String target = body.required("path", TEXT_CHARS_MAX);
    List<String> segments =
        Stream.of(target.replaceFirst("^/ipfs/", "").split("/", -1))
            .filter(segment -> !segment.isEmpty())
            .toList();
    if (segments.isEmpty() || segments.contains(".") || segments.contains("..")) {
      throw Members.invalid("path", target, "a CID or CID/PATH without dot segments");
    }
    Cid root = Cid.parse(segments.getFirst());
    Instant now = services.clock().instant();
    Instant expires =
        Objects.requireNonNullElse(
            body.end("expires_at", "expires_in", services.clock()), now.plus(LINK_LIFETIME));
    if (!GatewayAccess.isKeptBy(services.store(), root, owner.number())) {
      throw Scope.notPinned(root);
    }
    if (gateways.linkKey(owner.number()).isEmpty()) {
      gateways.change(owner.number(), UnaryOperator.identity(), now, random);
    }
    SignedLink link =
        SignedLink.sign(
            gateways.linkKey(owner.number()),
            owner.number(),
            root,
            segments.subList(1, segments.size()),
            expires);
    String path =
        segments.stream()
            .map(PathSegment::of)
            .collect(
                Collectors.joining("/", "/ipfs/", "?" + SignedLink.PARAMETER + "=" + link.text()));
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .text("url", url(gateways.of(owner.number()).host(), path))
                    .text("path", path)
                    .text("expires_at", Rfc3339.format(Instant.ofEpochSecond(link.expires())))
                    .endObject()));
  }

  private @Nullable String url(String host, String path) {
    if (base == null) {
      return null;
    }
    return host.isEmpty()
        ? base.toString().replaceFirst("/$", "") + path
        : base.getScheme() + "://" + host + (base.getPort() < 0 ? "" : ":" + base.getPort()) + path;
  }

  public void revokeLinks(Exchange exchange) {
    Parameters.of(exchange);
    Owner owner = writable(exchange);
    gateways.revokeLinks(owner.number(), random);
    audit.note(exchange, AuditEvent.Kind.OWNER_CHANGED, owner.name(), "revoked all signed links");
    exchange.empty(204);
  }

  /// An operator may also change a suspended owner.
  private Owner writable(Exchange exchange) {
    Scope scope = Scope.of(exchange, services.owners());
    Owner owner = scope.owner(exchange.path("name"));
    if (scope.only() != null || owner.leaving()) {
      owner.checkMayWrite();
    }
    return owner;
  }

  private void answer(Exchange exchange, Owner owner) {
    GatewaySettings settings = gateways.of(owner.number());
    Cid site = GatewayHost.of(services, owner.number(), settings).site();
    long used =
        new EgressLedger(services.registry())
            .monthBytes(owner.number(), services.clock().instant());
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .text("owner", owner.name())
                    .text("host", settings.host().isEmpty() ? null : settings.host())
                    .text("site", settings.site().isEmpty() ? null : settings.site())
                    .text("site_cid", site == null ? null : site.toString())
                    .text("access", access(settings))
                    .number("egress_bytes", used)
                    .number("egress_bytes_max", settings.bytesMax())
                    .number("egress_bytes_per_second", settings.bytesPerSecond())
                    .endObject()));
  }
}
