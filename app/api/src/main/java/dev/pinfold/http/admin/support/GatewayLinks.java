package dev.pinfold.http.admin.support;

import dev.pinfold.base.PathSegment;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.SignedLink;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Creates all links to content on the gateway. Each link names the owner who pays for its readers.
///
/// Thread-safe.
public final class GatewayLinks {

  /// The default lifetime of a signed link.
  public static final Duration LIFETIME = Duration.ofHours(1);

  /// A link.
  ///
  /// @param url the address on the owner's host name, if it has one; null if the gateway's public
  ///     URL is unknown
  /// @param path the path and query, which also work on a common host name
  /// @param expires null if the link is not signed
  public record Link(@Nullable String url, String path, @Nullable Instant expires) {}

  private final Services services;
  private final OwnerGateways gateways;
  private final @Nullable URI base;
  private final SecureRandom random = new SecureRandom();

  /// @param base the gateway's public URL; null if it is unknown
  public GatewayLinks(Services services, @Nullable URI base) {
    this.services = services;
    this.gateways = new OwnerGateways(services.registry());
    this.base = base;
  }

  /// Returns whether a signed link would permit nothing that the caller may not do.
  public boolean maySign(Principal caller) {
    boolean writes = caller.right() == Right.PIN || caller.right() == Right.ADMINISTER;
    return tokenOf(caller) == null
        ? writes && caller.limits().networks().isEmpty()
        : writes || caller.confined();
  }

  /// Returns the hash of the token on which the caller's links depend. Servers of release 1.0.0
  /// reject such links, so this is null during a rolling upgrade.
  private @Nullable String tokenOf(Principal caller) {
    if (!services.store().isUpgraded()) {
      return null;
    }
    String stored = caller.tokenHash();
    return stored != null ? stored : services.owners().tokens().configuredHash();
  }

  /// Returns the link to show to a reader. It is signed if the owner is restricted and the reader
  /// [may sign][#maySign].
  ///
  /// @param reader null for a reader without credentials
  public Link offer(@Nullable Principal reader, int owner, Cid root, List<String> path) {
    GatewaySettings settings = gateways.of(owner);
    if (settings.restricted() && reader != null && maySign(reader)) {
      return sign(reader, owner, root, path, services.clock().instant().plus(LIFETIME));
    }
    String plain = pathOf(root, path);
    String named = withAccess(plain, SignedLink.unsigned(owner));
    return new Link(url(settings.host(), settings.host().isEmpty() ? named : plain), named, null);
  }

  /// Signs a link for a caller who [may sign][#maySign]. It expires with the caller's token at the
  /// latest.
  public Link sign(Principal caller, int owner, Cid root, List<String> path, Instant expires) {
    if (gateways.linkKey(owner).isEmpty()) {
      gateways.change(owner, UnaryOperator.identity(), services.clock().instant(), random);
    }
    Instant end = services.owners().tokens().limitExpiry(caller.tokenHash(), expires);
    SignedLink link =
        SignedLink.sign(gateways.linkKey(owner), owner, root, path, end, tokenOf(caller));
    String signed = withAccess(pathOf(root, path), link.text());
    return new Link(
        url(gateways.of(owner).host(), signed), signed, Instant.ofEpochSecond(link.expires()));
  }

  private static String pathOf(Cid root, List<String> path) {
    return "/ipfs/"
        + root
        + path.stream().map(name -> "/" + PathSegment.of(name)).collect(Collectors.joining());
  }

  private static String withAccess(String path, String value) {
    return path + "?" + SignedLink.PARAMETER + "=" + value;
  }

  private @Nullable String url(String host, String path) {
    if (base == null) {
      return null;
    }
    return host.isEmpty()
        ? base.toString().replaceFirst("/$", "") + path
        : base.getScheme() + "://" + host + (base.getPort() < 0 ? "" : ":" + base.getPort()) + path;
  }
}
