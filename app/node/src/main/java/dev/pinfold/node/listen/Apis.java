package dev.pinfold.node.listen;

import static java.util.stream.Collectors.toSet;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.Api;
import dev.pinfold.http.Cors;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.RequestObserver;
import dev.pinfold.http.Route;
import dev.pinfold.http.Router;
import dev.pinfold.http.TokenHandler;
import dev.pinfold.http.admin.OwnerRoutes;
import dev.pinfold.http.auth.Authenticator;
import dev.pinfold.http.auth.EitherAuthenticator;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.PasswordAuthenticator;
import dev.pinfold.http.auth.Passwords;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.auth.SignedTokens;
import dev.pinfold.http.auth.TokenAuthenticator;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.limit.AdmissionQueue;
import dev.pinfold.http.limit.OwnerRateLimit;
import dev.pinfold.http.limit.RequestsInFlight;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.ClusterConfig;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Token;
import dev.pinfold.pins.service.Tokens;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Applies authentication, rate limits, CORS and the error format to each API's routes.
public final class Apis {

  private static final int RATED_OWNERS_MAX = 100_000;
  private static final String PINNING_REALM = "pinning service";
  private static final String ADMIN_REALM = "pinfold";
  private static final String OPERATOR = "operator";

  private final NodeConfig config;
  private final Callers callers;
  private final RequestObserver observer;
  private final Clock clock;
  private final MemoryPool memory;
  private final AdmissionQueue admission;
  private final OwnerRateLimit rateLimit;
  private final ConfiguredUsers clusterUsers;
  private final ConfiguredUsers proxyUsers;
  private final ConfiguredUsers pinningUsers;
  private final ConfiguredUsers operators;

  /// Null if the cluster API needs no authentication.
  private volatile @Nullable SignedTokens clusterTokens;

  /// Null if the Pinning Service API has no users with passwords.
  private volatile @Nullable SignedTokens pinningTokens;

  /// Looks up owners, tokens and sessions in the store. Each function returns null if there is no
  /// match.
  ///
  /// @param configured receives the token in `admin.token-file`, initially and after each reload
  public record Callers(
      Function<String, @Nullable Owner> byName,
      Function<String, @Nullable Token> byHash,
      Function<String, byte @Nullable []> bySession,
      Consumer<@Nullable String> configured) {}

  /// The limiters that all APIs of a process share, across leader terms.
  public record Budgets(MemoryPool memory, AdmissionQueue admission, OwnerRateLimit rates) {
    public Budgets() {
      this(
          MemoryPool.ofProcess(),
          new AdmissionQueue(),
          new OwnerRateLimit(_ -> 0, RATED_OWNERS_MAX, System::nanoTime));
    }
  }

  public Apis(
      NodeConfig config, Callers callers, Budgets budgets, RequestObserver observer, Clock clock) {
    this.config = config;
    this.callers = callers;
    this.observer = observer;
    this.clock = clock;
    this.memory = budgets.memory();
    this.admission = budgets.admission();
    this.rateLimit = budgets.rates().at(this::allowed);
    this.clusterUsers = new ConfiguredUsers(clusterUsers(config.cluster()));
    this.proxyUsers = new ConfiguredUsers(proxyUsers(config.cluster()));
    this.pinningUsers = new ConfiguredUsers(pinningUsers(config));
    this.operators = new ConfiguredUsers(operators(config.admin()));
  }

  /// Replaces the accepted credentials with those of the given configuration.
  /// @throws ProblemException `open_listener` if this would disable authentication on a running
  ///     listener that other machines can reach
  public void admit(NodeConfig changed) {
    boolean opens =
        (changed.cluster().isOpen()
                && (config.cluster().endpoint().isReachable() || config.ipfsProxy().isReachable()))
            || (changed.admin().isOpen() && config.admin().endpoint().isReachable());
    if (opens && !changed.openToNetwork()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.OPEN_LISTENER,
              "The new configuration would disable authentication on an API that other"
                  + " machines can reach. Keep the credentials, or restart the server to"
                  + " change its listen address."));
    }
    clusterUsers.replace(clusterUsers(changed.cluster()));
    proxyUsers.replace(proxyUsers(changed.cluster()));
    pinningUsers.replace(pinningUsers(changed));
    operators.replace(operators(changed.admin()));
  }

  private Authenticator clusterUsers(ClusterConfig cluster) {
    Map<String, Secret> credentials = cluster.credentials();
    if (credentials == null) {
      clusterTokens = null;
      Principal anonymous = new Principal(cluster.owner());
      // With a shared owner, no password could select another one. IPFS Cluster ignores them too.
      return cluster.sharedOwner()
          ? new OpenAccess(anonymous, null, Apis::isForeign)
          : new OpenAccess(anonymous);
    }
    Passwords passwords = passwords(credentials);
    SignedTokens tokens = new SignedTokens(passwords, clock);
    clusterTokens = tokens;
    return new PasswordAuthenticator(
        passwords,
        tokens,
        PasswordAuthenticator.CLUSTER_REALM,
        user -> user(cluster, user, cluster.isTenant(user)));
  }

  /// Without users, the proxy passes credentials on to a daemon that requires and validates them.
  private Authenticator proxyUsers(ClusterConfig cluster) {
    return cluster.isOpen() && config.ipfs().addAuthorization() != null
        ? new OpenAccess(new Principal(cluster.owner()), null, Apis::isForeign)
        : clusterUsers;
  }

  /// Returns whether an `Authorization` header contains something other than a Pinfold token.
  private static boolean isForeign(String authorization) {
    String token = TokenAuthenticator.bearer(authorization);
    return token == null || !token.startsWith(Tokens.PREFIX);
  }

  private static Principal user(ClusterConfig cluster, String user, boolean confined) {
    Right right = cluster.readOnlyUsers().contains(user) ? Right.READ : Right.ADMINISTER;
    return new Principal(cluster.ownerOf(user), right, confined, user);
  }

  private Authenticator pinningUsers(NodeConfig current) {
    Authenticator accepted = new TokenAuthenticator(this::onPinning, PINNING_REALM);
    Map<String, Secret> credentials = current.pinning().credentials();
    if (credentials == null) {
      pinningTokens = null;
    } else {
      Passwords passwords = passwords(credentials);
      SignedTokens tokens = new SignedTokens(passwords, clock);
      pinningTokens = tokens;
      Authenticator users =
          new PasswordAuthenticator(
              passwords, tokens, PINNING_REALM, user -> user(current.cluster(), user, false));
      accepted = new EitherAuthenticator(users, accepted);
    }
    // Only a restart can disable authentication, so this reads the initial configuration.
    if (!config.pinning().anonymous()) {
      return accepted;
    }
    // Clients such as Kubo always send a token, so users of an open service enter a placeholder.
    return new OpenAccess(
        new Principal(config.cluster().owner()),
        accepted,
        header -> credentials == null && isForeign(header));
  }

  private static Passwords passwords(Map<String, Secret> credentials) {
    Map<String, String> plain = new HashMap<>();
    credentials.forEach((user, secret) -> plain.put(user, secret.text()));
    return new Passwords(plain);
  }

  private Authenticator operators(AdminConfig admin) {
    Secret secret = admin.token();
    callers.configured().accept(secret == null ? null : secret.text());
    if (secret == null) {
      return new OpenAccess(
          new Principal(OPERATOR),
          new TokenAuthenticator(this::onAdmin, callers.bySession(), ADMIN_REALM),
          _ -> false);
    }
    byte[] expected = TokenAuthenticator.sha256(secret.text());
    Secret joinToken = admin.joinToken();
    byte[] join = joinToken == null ? null : TokenAuthenticator.sha256(joinToken.text());
    return new TokenAuthenticator(
        given -> {
          if (MessageDigest.isEqual(given, expected)) {
            return new Principal(OPERATOR);
          }
          return MessageDigest.isEqual(given, join) ? joiningAgent(given) : onAdmin(given);
        },
        callers.bySession(),
        ADMIN_REALM);
  }

  /// The enrollment route checks the expiry of the declared join token, by its hash.
  private static Principal joiningAgent(byte[] sha256) {
    return new Principal(
        "join-token-file",
        Right.JOIN,
        false,
        null,
        HexFormat.of().formatHex(sha256),
        TokenLimits.NONE);
  }

  private double allowed(Principal principal) {
    Owner owner = callers.byName().apply(principal.owner());
    return owner == null ? 0 : owner.quota().requestsPerSecond();
  }

  /// Serves `POST /token` with the current credentials.
  public void issueToken(Exchange exchange) {
    new TokenHandler(clusterTokens).handle(exchange);
  }

  /// Serves `POST /token` of the Pinning Service API.
  public void issuePinningToken(Exchange exchange) {
    new TokenHandler(pinningTokens).handle(exchange);
  }

  public Api cluster(Router routes) {
    return api(config.cluster().endpoint(), routes, ErrorShape.cluster(), clusterUsers)
        .cors(cors())
        .rateLimit(rateLimit)
        .build();
  }

  /// Builds the IPFS proxy. It authenticates the cluster API's users, because it manages their
  /// pins.
  public Api proxy(Router routes) {
    return api(config.ipfsProxy(), routes, ErrorShape.kubo(), proxyUsers)
        .rateLimit(rateLimit)
        .build();
  }

  private Cors cors() {
    ClusterConfig cluster = config.cluster();
    return cluster.corsOrigins().isEmpty()
        ? Cors.NONE
        : new Cors(
            Set.copyOf(cluster.corsOrigins()),
            cluster.corsMethods().stream().map(m -> m.toUpperCase(Locale.ROOT)).collect(toSet()),
            cluster.corsHeaders().stream().map(h -> h.toLowerCase(Locale.ROOT)).collect(toSet()),
            Cors.READING.exposedHeaders(),
            Cors.READING.maxAgeSeconds());
  }

  /// Builds the API of the public port.
  /// @param admin the routes of the admin API, of which the port serves the [OwnerRoutes]
  public Api pinning(Router routes, Router admin) {
    Authenticator owners =
        new TokenAuthenticator(this::ownerOnly, callers.bySession(), ADMIN_REALM);
    return publicPort(
        routes, admin.only(OwnerRoutes::includes), owners, api -> api.rateLimit(rateLimit));
  }

  private Api publicPort(
      Router routes, Router ownerRoutes, Authenticator owners, UnaryOperator<Api.Builder> both) {
    Endpoint endpoint = config.pinning().endpoint();
    Set<String> origins = Set.copyOf(config.pinning().corsOrigins());
    Api.Builder api =
        api(endpoint, routes, ErrorShape.pinningService(), pinningUsers)
            .cors(Cors.withTokens(origins));
    if (config.pinning().ownerApi()) {
      Api.Builder forOwners =
          api(endpoint, ownerRoutes, ErrorShape.problemDetails(), owners)
              .cors(Cors.forOwners(origins));
      api.mount(OwnerRoutes::receives, both.apply(forOwners).build());
    }
    return both.apply(api).build();
  }

  private @Nullable Principal ownerOnly(byte[] sha256) {
    Principal principal = onAdmin(sha256);
    return principal != null && principal.confined() ? principal : null;
  }

  private @Nullable Principal onPinning(byte[] sha256) {
    Token token = callers.byHash().apply(HexFormat.of().formatHex(sha256));
    return token == null || token.owner() == null ? null : holder(token, false);
  }

  private @Nullable Principal onAdmin(byte[] sha256) {
    Token token = callers.byHash().apply(HexFormat.of().formatHex(sha256));
    return token == null ? null : holder(token, token.owner() != null);
  }

  private static @Nullable Principal holder(Token token, boolean confined) {
    Right right = Right.ofToken(TokenLimits.permission(token.right()), token.owner() != null);
    return right == Right.NONE
        ? null
        : new Principal(
            token.caller(), right, confined, null, token.hash(), TokenLimits.of(token.right()));
  }

  public Api admin(Router routes) {
    return api(config.admin().endpoint(), routes, ErrorShape.problemDetails(), operators)
        // Owner rate limits do not apply to an operator, even one with an owner's name.
        .rateLimit(rateLimit.at(principal -> principal.confined() ? allowed(principal) : 0))
        .sharer("peer")
        .build();
  }

  /// Builds the API that a cluster member listens with. It serves `own` locally and relays all
  /// other routes.
  /// @param relayed the routes that the leader serves on this endpoint
  public Api front(
      Endpoint endpoint, Router own, List<Route> relayed, BiConsumer<Api, Transport> relay) {
    if (endpoint.equals(config.pinning().endpoint())) {
      // The relay compares the whole port's authentication with the leader's.
      return publicPort(own, Router.EMPTY, pinningUsers, api -> api.relay(relayed, relay));
    }
    Api.Builder api;
    if (endpoint.equals(config.admin().endpoint())) {
      api = api(endpoint, own, ErrorShape.problemDetails(), operators);
    } else if (endpoint.equals(config.ipfsProxy())) {
      api = api(endpoint, own, ErrorShape.kubo(), proxyUsers);
    } else {
      api = api(endpoint, own, ErrorShape.cluster(), clusterUsers);
    }
    return api.relay(relayed, relay).build();
  }

  private Api.Builder api(
      Endpoint endpoint, Router routes, ErrorShape errors, Authenticator authenticator) {
    Api.Builder api = Api.named(endpoint.api());
    // Host names are checked on loopback only. A listener on the network may have any name.
    if (endpoint.listen().isLoopback()) {
      api.hostNames(Set.copyOf(config.hostNames()));
    }
    return api.router(routes)
        .errors(errors)
        .authenticator(authenticator)
        .trustedProxies(config.trustedProxies())
        .openToNetwork(config.openToNetwork())
        .inFlight(new RequestsInFlight(config.limits().requestsInFlight()))
        .admission(admission, config.limits().queueTimeout())
        .memory(memory)
        .sharedFor(config.caches().sharedFor())
        .observer(observer);
  }
}
