package dev.pinfold.pins.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.access.AccessDecision.Reason;
import dev.pinfold.pins.access.AccessDecision.Refusal;
import dev.pinfold.pins.access.RootPins.Claim;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides whether a reader may have a root, and which owner pays.
///
/// The candidates are the owners who keep the root; on an owner's host name or through an owner's
/// link, only that owner. If the reader has a candidate's token or signed link, that owner pays.
/// Otherwise the first unrestricted candidate within its limits pays. One owner's restriction or
/// quota therefore never blocks content that another owner publishes.
///
/// Thread-safe. Calls may block.
public final class GatewayAccess {
  /// The time for which a server reuses a lookup.
  public static final Duration TTL = Duration.ofSeconds(1);

  private static final int INVALID_TOKEN = -1;
  private static final int ENTRIES_MAX = 10_000;
  private static final long ROOT_BYTES_MAX = 4 << 20;

  private record Account(
      boolean removed, GatewaySettings settings, String linkKey, EgressLedger.Billed billed) {}

  private final ServicesReader store;
  private final EgressMeter meter;
  private final boolean open;
  private final Clock clock;
  private final Cache<String, GatewayHost> hosts;
  private final Cache<Integer, Account> accounts;
  private final Cache<Cid, RootPins> roots;
  private final Cache<Cid, RootPins> otherCodecs;

  /// @param open whether common host names also serve blocks that are not pinned roots
  /// @param ttl normally [#TTL]
  public GatewayAccess(
      ServicesReader store, EgressMeter meter, boolean open, Duration ttl, Clock clock) {
    this.store = store;
    this.meter = meter;
    this.open = open;
    this.clock = clock;
    this.hosts = cache(ttl).maximumSize(ENTRIES_MAX).build();
    this.accounts = cache(ttl).maximumSize(ENTRIES_MAX).build();
    this.roots = rootCache(ttl);
    this.otherCodecs = rootCache(ttl);
  }

  private static Caffeine<Object, Object> cache(Duration ttl) {
    return Caffeine.newBuilder().expireAfterWrite(ttl).executor(Runnable::run);
  }

  private static Cache<Cid, RootPins> rootCache(Duration ttl) {
    return cache(ttl)
        .maximumWeight(ROOT_BYTES_MAX)
        .weigher((Cid cid, RootPins pins) -> cid.multihash().digestLength() + pins.heapBytes())
        .build();
  }

  /// Resolves a host name, given in lowercase and without a port.
  public GatewayHost host(String name) {
    if (name.length() > OwnerGateways.HOST_CHARS_MAX) {
      return GatewayHost.COMMON;
    }
    return hosts.get(
        name,
        _ ->
            store.read(
                services -> {
                  OwnerGateways gateways = new OwnerGateways(services.registry());
                  int owner = gateways.ownerOf(name);
                  return owner == 0
                      ? GatewayHost.COMMON
                      : GatewayHost.of(services, owner, gateways.of(owner));
                }));
  }

  /// Decides one request from an unknown address.
  public AccessDecision admit(
      GatewayHost host,
      Cid root,
      List<String> path,
      @Nullable String token,
      @Nullable String link) {
    return admit(host, root, path, token, link, limits -> limits.networks().isEmpty());
  }

  /// Decides one request.
  ///
  /// @param path the decoded, non-empty segments below the root
  /// @param token the bearer token, or null
  /// @param link the value of the query parameter [SignedLink#PARAMETER], or null
  /// @param reachable returns whether a token's limits allow the reader's address
  public AccessDecision admit(
      GatewayHost host,
      Cid root,
      List<String> path,
      @Nullable String token,
      @Nullable String link,
      Predicate<TokenLimits> reachable) {
    int tokenOwner = token == null ? 0 : ownerOf(token, reachable);
    if (tokenOwner == INVALID_TOKEN) {
      return new Refusal(Reason.CREDENTIALS_INVALID, Duration.ZERO);
    }
    boolean anyBlock = open && host.owner() == 0;
    RootPins found = host.pinsOf(root);
    if (found == null) {
      found = anyBlock ? byMultihash(root) : byCid(root);
    }
    if (anyBlock && found.claims().isEmpty()) {
      return new Grant(found.pins(), 0, false, false, 0);
    }
    SignedLink signed = link == null ? null : SignedLink.parse(link);
    int unsigned = SignedLink.unsignedOwner(link);
    int named = namedOwner(host, signed == null ? unsigned : signed.owner());
    List<Claim> candidates =
        named == 0
            ? found.claims()
            : found.claims().stream().filter(claim -> claim.owner() == named).toList();
    for (Claim claim : candidates) {
      if (claim.owner() == tokenOwner
          || (signed != null
              && signed.owner() == claim.owner()
              && signed.permits(
                  account(claim.owner()).linkKey(),
                  root,
                  path,
                  clock.instant(),
                  hash -> isUsable(hash, reachable)))) {
        return charge(found, claim, account(claim.owner()));
      }
    }
    AccessDecision overLimit = null;
    boolean foreignLink = signed != null && named != host.owner() && !found.claims().isEmpty();
    Reason reason = foreignLink ? Reason.CREDENTIALS_INVALID : Reason.NOT_PINNED;
    for (Claim claim : candidates) {
      Account account = account(claim.owner());
      if (account.settings().restricted()) {
        reason =
            token == null && (link == null || unsigned != 0)
                ? Reason.CREDENTIALS_MISSING
                : Reason.CREDENTIALS_INVALID;
      } else if (!account.removed()) {
        AccessDecision decision = charge(found, claim, account);
        if (decision instanceof Grant) {
          return decision;
        }
        overLimit = decision;
      }
    }
    return overLimit != null ? overLimit : new Refusal(reason, Duration.ZERO);
  }

  /// Returns the only owner who may pay for a request, or 0. The link of a removed owner names
  /// nobody, so it still leads to public content after a hand-over.
  private int namedOwner(GatewayHost host, int linkOwner) {
    return host.owner() != 0 || linkOwner == 0 || account(linkOwner).removed()
        ? host.owner()
        : linkOwner;
  }

  private boolean isUsable(String tokenHash, Predicate<TokenLimits> reachable) {
    return store.read(
        services -> {
          Tokens tokens = services.owners().tokens();
          if (tokenHash.equals(tokens.configuredHash())) {
            return true;
          }
          Token token = tokens.holding(tokenHash);
          return token != null && reachable.test(TokenLimits.of(token.right()));
        });
  }

  /// Returns whether a grant extends to a CID along the request's path, other than the root. A
  /// recursive pin covers everything below it. Any other root must not lead to restricted content.
  public boolean permitsBelow(Grant grant, Cid cid) {
    return grant.wholeDag() || !isRestricted(cid);
  }

  /// Returns whether a block is a pinned root, under any CID, that none of its owners publishes.
  public boolean isRestricted(Cid cid) {
    List<Claim> claims = byMultihash(cid).claims();
    return !claims.isEmpty()
        && claims.stream()
            .map(claim -> account(claim.owner()))
            .allMatch(account -> account.removed() || account.settings().restricted());
  }

  /// Returns whether an owner requests or retains a root, in either CID version.
  public static boolean isKeptBy(PinStore store, Cid root, int owner) {
    return RootPins.of(store, root).isKeptBy(owner);
  }

  /// Returns the owners who request or retain a root, in the order in which they pay.
  public static List<Integer> keepers(PinStore store, Cid root) {
    return RootPins.of(store, root).claims().stream().map(Claim::owner).toList();
  }

  private AccessDecision charge(RootPins root, Claim claim, Account account) {
    GatewaySettings settings = account.settings();
    if (settings.bytesMax() > 0
        && meter.used(claim.owner(), account.billed()) >= settings.bytesMax()) {
      Instant now = clock.instant();
      LocalDate nextMonth = UsageChange.dayOf(now).withDayOfMonth(1).plusMonths(1);
      return new Refusal(
          Reason.QUOTA_EXCEEDED,
          Duration.between(now, nextMonth.atStartOfDay().toInstant(ZoneOffset.UTC)));
    }
    Duration backlog = meter.rates().excess(claim.owner(), settings.bytesPerSecond());
    return backlog.isPositive()
        ? new Refusal(Reason.RATE_EXCEEDED, backlog.plusSeconds(1))
        : new Grant(
            root.pins(),
            claim.owner(),
            settings.restricted(),
            claim.wholeDag(),
            settings.bytesPerSecond());
  }

  /// Caches only roots with a replica, so that new content is served as soon as it is pinned.
  private RootPins byCid(Cid cid) {
    RootPins found = roots.getIfPresent(cid);
    if (found == null) {
      found = store.read(services -> RootPins.of(services.store(), cid));
      if (found.hasReplica()) {
        roots.put(cid, found);
      }
    }
    return found;
  }

  private RootPins byMultihash(Cid cid) {
    RootPins found = byCid(cid);
    return found.pins().isEmpty()
        ? otherCodecs.get(
            cid, _ -> store.read(services -> RootPins.ofOtherCodecs(services.store(), cid)))
        : found;
  }

  /// Returns the number of a token's owner, [#INVALID_TOKEN] if it is revoked or expired, or else
  /// 0.
  /// A site can send bearer tokens of its own, which are not Pinfold's to reject.
  private int ownerOf(String secret, Predicate<TokenLimits> reachable) {
    return store.read(
        services -> {
          Token token = services.owners().tokens().authenticate(secret);
          if (token == null && secret.startsWith(Tokens.PREFIX)) {
            return INVALID_TOKEN;
          }
          Owner owner =
              token == null
                      || token.owner() == null
                      || !reachable.test(TokenLimits.of(token.right()))
                  ? null
                  : services.owners().find(token.owner());
          return owner == null ? 0 : owner.number();
        });
  }

  private Account account(int owner) {
    return accounts.get(owner, _ -> store.read(services -> readAccount(services, owner)));
  }

  private Account readAccount(Services services, int owner) {
    OwnerGateways gateways = new OwnerGateways(services.registry());
    GatewaySettings settings = gateways.of(owner);
    // A retained root can outlast its owner, whose restriction is deleted with the owner.
    return new Account(
        services.owners().formerName(owner) != null,
        settings,
        gateways.linkKey(owner),
        settings.bytesMax() == 0
            ? new EgressLedger.Billed(0, 0)
            : new EgressLedger(services.registry()).billed(owner, clock.instant(), meter.id()));
  }
}
