package dev.pinfold.http.admin.owners;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.GatewayLinks;
import dev.pinfold.http.admin.support.IfMatch;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.IpfsLink;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.egress.EgressWarnings;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the routes for an owner's gateway settings and signed links.
public final class OwnerGatewayResource {
  private static final long BYTES_MAX = 1L << 60;

  /// A lower rate would pause a response for longer than clients wait.
  private static final long RATE_MIN = 64 << 10;

  private static final int TEXT_CHARS_MAX = 2_048;
  private static final int ALIASES_MAX = 16;

  private final Services services;
  private final OwnerGateways gateways;
  private final GatewayLinks links;
  private final Audit audit;
  private final SecureRandom random = new SecureRandom();

  /// @param base the gateway's public URL; null if it is unknown
  public OwnerGatewayResource(Services services, @Nullable URI base, Audit audit) {
    this.services = services;
    this.gateways = new OwnerGateways(services.registry());
    this.links = new GatewayLinks(services, base);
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
            .only(
                "host", "aliases", "site", "access", "egress_bytes_max", "egress_bytes_per_second");
    Principal caller = exchange.principal();
    if ((caller.confined() || caller.right() != Right.ADMINISTER)
        && Stream.of("host", "aliases", "egress_bytes_max", "egress_bytes_per_second")
            .anyMatch(body.object().members()::containsKey)) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "Only an administrator can change an owner's gateway host and egress limits.")
          .raise();
    }
    GatewaySettings after =
        gateways.change(
            owner.number(),
            old -> {
              IfMatch.of(exchange).require(IfMatch.versionOf(old));
              return changed(old, body);
            },
            services.clock().instant(),
            random);
    audit.note(
        exchange,
        AuditEvent.Kind.OWNER_CHANGED,
        owner.name(),
        "gateway host '%s', site '%s', access %s, egress_bytes_max %s, egress_bytes_per_second %s"
            .formatted(
                String.join(" ", after.hosts()),
                after.site(),
                access(after),
                after.bytesMax(),
                after.bytesPerSecond()));
    new EgressRecorder(services).checkQuota(owner.number());
    answer(exchange, owner);
  }

  private GatewaySettings changed(GatewaySettings old, Members body) {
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
        aliases(body, host, old),
        site,
        access.equals("restricted"),
        body.number("egress_bytes_max", old.bytesMax(), 0, BYTES_MAX),
        rate);
  }

  /// Omits the host name itself, so that an alias can become the host name in one request.
  private List<String> aliases(Members body, String host, GatewaySettings old) {
    List<String> aliases = host.isEmpty() ? List.of() : old.aliases();
    if (body.object().members().containsKey("aliases")) {
      aliases =
          body.has("aliases")
              ? body.object().required("aliases").asElements().stream()
                  .map(name -> Members.bounded(name, TEXT_CHARS_MAX).toLowerCase(Locale.ROOT))
                  .distinct()
                  .toList()
              : List.of();
    }
    if (aliases.size() > (host.isEmpty() ? 0 : ALIASES_MAX)) {
      throw Members.invalid(
          "aliases",
          aliases.size() + " names",
          "up to " + ALIASES_MAX + ", and none without a host");
    }
    if (!aliases.isEmpty() && !services.store().isUpgraded()) {
      throw Failure.of(
              409,
              ErrorCodes.UPGRADE_INCOMPLETE,
              "Servers of release 1.0.0 do not serve host aliases. Upgrade all servers first.")
          .raise();
    }
    return aliases.stream().filter(name -> !name.equals(host)).toList();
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
    if (!links.maySign(exchange.principal())) {
      throw Failure.of(
              403,
              ErrorCodes.RIGHT_MISSING,
              "A token that is limited to source networks cannot create a signed link until all"
                  + " servers are upgraded.")
          .raise();
    }
    Members body = Members.body(exchange).only("path", "expires_at", "expires_in");
    String target = body.required("path", TEXT_CHARS_MAX);
    List<String> segments = segments(IpfsLink.plain(target));
    if (segments.isEmpty() || hasDots(segments)) {
      throw Members.invalid("path", target, "a CID or CID/PATH without dot segments");
    }
    Cid root = Cid.parse(segments.getFirst());
    Instant expires =
        Objects.requireNonNullElse(
            body.end("expires_at", "expires_in", services.clock()),
            services.clock().instant().plus(GatewayLinks.LIFETIME));
    if (!GatewayAccess.isKeptBy(services.store(), root, owner.number())) {
      throw Scope.notPinned(root);
    }
    List<String> path = segments.subList(1, segments.size());
    answer(exchange, links.sign(exchange.principal(), owner.number(), root, path, expires));
  }

  /// Serves the link with which the caller reads a pin. An owner pays for its own link. An
  /// operator's link names the first owner with public access, or else the first owner.
  public void offerLink(Exchange exchange) {
    String below = Objects.requireNonNullElse(Parameters.of(exchange, "path").text("path"), "");
    List<String> path = segments(below);
    if (below.length() > TEXT_CHARS_MAX || hasDots(path)) {
      throw Parameters.invalid(
          "path", below, "at most " + TEXT_CHARS_MAX + " characters without dot segments");
    }
    Cid root = Cid.parse(exchange.path("cid"));
    Scope scope = Scope.of(exchange, services.owners());
    List<Integer> owners =
        GatewayAccess.keepers(services.store(), root).stream()
            .filter(owner -> scope.has(owner) && services.owners().formerName(owner) == null)
            .toList();
    if (owners.isEmpty()) {
      throw Scope.notPinned(root);
    }
    if (services.pins().isDenied(root)) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.CID_DENIED, PinRules.DENIED));
    }
    Optional<Integer> publisher =
        owners.stream().filter(owner -> !gateways.of(owner).restricted()).findFirst();
    Principal caller = exchange.principal();
    answer(
        exchange,
        publisher.isPresent() || links.maySign(caller)
            ? links.offer(caller, publisher.orElse(owners.getFirst()), root, path)
            : null);
  }

  private static List<String> segments(String path) {
    return Stream.of(path.split("/", -1)).filter(segment -> !segment.isEmpty()).toList();
  }

  private static boolean hasDots(List<String> segments) {
    return segments.contains(".") || segments.contains("..");
  }

  private static void answer(Exchange exchange, GatewayLinks.@Nullable Link link) {
    exchange.setHeader("Cache-Control", "no-store");
    exchange.json(
        Json.document(json ->
            json.beginObject()
                .text("url", link == null ? null : link.url())
                .text("path", link == null ? null : link.path())
                .text("expires_at", link == null ? null : PinJson.timeOrNull(link.expires()))
                .endObject()));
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
        Json.document(json ->
            json.beginObject()
                .text("owner", owner.name())
                .number("version", IfMatch.versionOf(settings))
                .text("host", settings.host().isEmpty() ? null : settings.host())
                .texts("aliases", settings.aliases())
                .text("site", settings.site().isEmpty() ? null : settings.site())
                .text("site_cid", site == null ? null : site.toString())
                .text("access", access(settings))
                .number("egress_bytes", used)
                .text("egress_quota", EgressWarnings.Level.of(used, settings.bytesMax()).word())
                .number("egress_bytes_max", settings.bytesMax())
                .number("egress_bytes_per_second", settings.bytesPerSecond())
                .endObject()));
  }
}
