package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.TrustedProxies;
import dev.pinfold.http.auth.Authentication;
import dev.pinfold.http.auth.Authenticator;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.Failures;
import dev.pinfold.http.limit.AdmissionQueue;
import dev.pinfold.http.limit.OwnerRateLimit;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.limit.RequestsInFlight;
import dev.pinfold.http.limit.TimeLimit;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP API: its routes and the policies that apply to all of its requests.
/// A request passes through these steps in order: request ID, CORS, origin checks, authentication,
/// rate limit, routing, authorization, the in-flight limit, admission, the handler, and error
/// formatting. Open routes, such as health checks, are exempt from the limits.
public final class Api {

  private static final Logger LOG = LoggerFactory.getLogger(Api.class);

  /// The status logged when a client disconnects before the response is complete. It is never sent.
  private static final int CLIENT_CLOSED_REQUEST = 499;

  private final String name;
  private final Router router;
  private final ErrorShape errors;
  private final Authenticator authenticator;
  private final Cors cors;
  private final PageRules pages;
  private final TrustedProxies proxies;
  private final boolean openToNetwork;
  private final RequestsInFlight inFlight;
  private final AdmissionQueue admission;
  private final Duration queueTimeout;
  private final MemoryPool memory;
  private final @Nullable String sharer;
  private final @Nullable OwnerRateLimit rateLimit;
  private final Duration sharedFor;
  private final RequestObserver observer;
  private final @Nullable BiConsumer<Api, Transport> relay;
  private final @Nullable Mount mount;

  /// The routes with [Access#URL_SECRET], including relayed ones.
  private final Router secretUrls;

  private final RequestIds requestIds = new RequestIds();

  private Api(Builder from, Router router, ErrorShape errors, Authenticator authenticator) {
    this.name = from.name;
    this.router = router;
    this.errors = errors;
    this.authenticator = authenticator;
    this.cors = from.cors;
    this.pages = new PageRules(from.cors, from.hostNames);
    this.proxies = from.proxies;
    this.openToNetwork = from.openToNetwork;
    this.inFlight = from.inFlight;
    this.admission = from.admission;
    this.queueTimeout = from.queueTimeout;
    this.memory = from.memory;
    this.sharer = from.sharer;
    this.rateLimit = from.rateLimit;
    this.sharedFor = from.sharedFor;
    this.observer = from.observer;
    this.relay = from.relay;
    this.mount = from.mount;
    this.secretUrls =
        Router.matching(from.relay == null ? router.routes() : from.relayed)
            .only(route -> route.access() == Access.URL_SECRET);
  }

  private record Mount(Predicate<Transport> selects, Api api) {}

  /// Returns a builder for an API with the given name.
  public static Builder named(String name) {
    return new Builder(name);
  }

  /// The name in logs and metrics.
  public String name() {
    return name;
  }

  /// Returns the error format, which also applies to requests that cannot be parsed.
  public ErrorShape errors() {
    return errors;
  }

  /// Returns whether the API accepts requests without credentials.
  public boolean open() {
    return authenticator.open();
  }

  /// Handles one request. Only fatal errors propagate.
  public void handle(Transport transport) {
    if (mount != null && mount.selects().test(transport)) {
      mount.api().handle(transport);
      return;
    }
    long startNanos = System.nanoTime();
    RuntimeException unrelayed = null;
    if (relay != null && !(router.find(transport) instanceof Router.Found.Match)) {
      try {
        relay.accept(this, transport);
        return;
      } catch (RuntimeException e) {
        unrelayed = e;
      }
    }
    String requestId = requestIds.choose(transport.header(RequestIds.HEADER));
    Progress progress = new Progress(requestId, secretUrls.pattern(transport));
    try {
      if (!transport.begun()) {
        transport.setHeader(RequestIds.HEADER, requestId);
      }
      if (unrelayed != null) {
        if (!transport.begun()) {
          cors(progress).mark(transport);
        }
        throw unrelayed;
      }
      answer(transport, progress);
    } catch (RuntimeException e) {
      recover(transport, progress, e);
    }
    note(transport, progress, System.nanoTime() - startNanos);
  }

  /// Returns the timeout that the client set for its request, or null.
  /// @throws ProblemException `invalid_timeout`
  public static @Nullable Duration timeGiven(Transport transport) {
    return TimeLimit.parse(transport.header(TimeLimit.HEADER));
  }

  /// The state of a request, for logging and metrics.
  private static final class Progress {
    final String requestId;

    /// The route's pattern if the path contains a secret, otherwise null.
    final @Nullable String secretPath;

    int status;
    String route = "";
    @Nullable String owner;

    Progress(String requestId, @Nullable String secretPath) {
      this.requestId = requestId;
      this.secretPath = secretPath;
    }
  }

  private Cors cors(Progress progress) {
    return progress.secretPath == null ? cors : Cors.FOR_SECRET_URLS;
  }

  private void answer(Transport transport, Progress progress) {
    if (Cors.isPreflight(transport) && !router.takesAll()) {
      cors(progress).preflight(transport);
      progress.status = 204;
      return;
    }
    cors(progress).mark(transport);
    List<String> segments = Router.segments(transport.rawPath());
    Router.Found found =
        segments == null ? new Router.Found.Nothing() : router.find(transport.method(), segments);
    Principal principal = null;
    if (progress.secretPath != null
        && !(found instanceof Router.Found.Match match && !match.route().access().isAnonymous())) {
      transport.setHeader("Cache-Control", "no-store");
    } else if (!isOpen(transport, found)) {
      if (!router.takesAll()
          && (transport.method().equals("GET") || transport.method().equals("HEAD"))) {
        transport.setHeader("Cache-Control", "no-store");
      }
      // A catch-all proxy leaves origin checks and preflights to its upstream server.
      Failure refusal = router.takesAll() ? null : pages.refusal(transport, authenticator.open());
      if (refusal != null) {
        fail(transport, progress, refusal);
        return;
      }
      switch (authenticator.ofRequest(transport::headers)) {
        case Authentication.Granted granted -> {
          if (granted.anonymous()) {
            checkNotForwarded(transport);
          }
          principal = granted.principal();
        }
        case Authentication.Refused refused -> {
          fail(transport, progress, unauthorized(refused));
          return;
        }
      }
      checkNetwork(transport, progress, principal);
      checkRate(progress, principal);
    }
    if (segments == null) {
      fail(
          transport,
          progress,
          Failure.of(
              400,
              ErrorCodes.MALFORMED_PATH,
              "The request path contains invalid percent-encoding."));
      return;
    }
    String shorter = withoutTrailingSlash(transport, segments);
    if (shorter != null) {
      transport.setHeader("Location", shorter);
      transport.answer(307, null);
      progress.status = 307;
      return;
    }
    switch (found) {
      case Router.Found.Nothing _ ->
          fail(transport, progress, Failure.of(404, ErrorCodes.NOT_FOUND, "not found"));
      case Router.Found.OtherMethods other -> {
        progress.route = other.pattern();
        transport.setHeader("Allow", other.allow());
        transport.answer(405, null);
        progress.status = 405;
      }
      case Router.Found.Match match -> {
        progress.route = match.path().pattern();
        if (transport.method().equals("OPTIONS")
            && router.find("", segments) instanceof Router.Found.OtherMethods all) {
          transport.setHeader("Allow", all.allow());
        }
        Failure forbidden = principal == null ? null : forbidden(principal, match);
        if (forbidden != null) {
          fail(transport, progress, forbidden);
          return;
        }
        boolean unlimited = match.route().access() == Access.LOCAL_OR_READ;
        run(transport, progress, match, unlimited ? null : principal);
      }
    }
  }

  /// A reverse proxy on this machine would expose a loopback API to the network.
  private void checkNotForwarded(Transport transport) {
    if (openToNetwork) {
      return;
    }
    for (Header header : transport.requestHeaders()) {
      if (TrustedProxies.isProxyHeader(header.name())) {
        throw Failure.of(
                403,
                ErrorCodes.FORWARDED_ANONYMOUS,
                "A request that a proxy has forwarded needs credentials. Configure them"
                    + " (admin.token-file, cluster.credentials), or set open-to-network: true if"
                    + " the proxy controls access.")
            .with("header", header.name())
            .raise();
      }
    }
  }

  private void checkNetwork(Transport transport, Progress progress, Principal principal) {
    if (principal.limits().networks().isEmpty()) {
      return;
    }
    InetAddress client = client(transport, proxies);
    if (!principal.limits().allows(client)) {
      progress.owner = principal.owner();
      throw Failure.of(
              403,
              ErrorCodes.NETWORK_NOT_ALLOWED,
              "The token is limited to other source networks. Behind a proxy, the client's address"
                  + " is known only if the server lists the proxy in trusted-proxies.")
          .with("address", client == null ? "unknown" : client.getHostAddress())
          .raise();
    }
  }

  private void checkRate(Progress progress, Principal principal) {
    progress.owner = principal.owner();
    long seconds = rateLimit == null ? 0 : rateLimit.secondsUntilAllowed(principal);
    if (seconds > 0) {
      throw Failure.of(429, ErrorCodes.TOO_MANY_REQUESTS, "too many requests")
          .header("Retry-After", Long.toString(seconds))
          .raise();
    }
  }

  private void run(
      Transport transport,
      Progress progress,
      Router.Found.Match match,
      @Nullable Principal principal) {
    RequestPermit permit = new RequestPermit(sharer(principal, match.path()), inFlight, memory);
    Exchange exchange =
        new Exchange(
            name, transport, progress.requestId, Query.parse(transport.rawQuery()), permit);
    exchange.matched(match.path(), match.route().body());
    // A shared cache would serve the response to any network.
    boolean local = principal != null && !principal.limits().networks().isEmpty();
    exchange.sharedFor(local ? Duration.ZERO : sharedFor);
    try (TimeLimit limit = TimeLimit.of(transport.header(TimeLimit.HEADER))) {
      try {
        if (principal != null) {
          exchange.authenticated(principal, () -> authenticatedAgain(transport));
          permit.enter();
        } else {
          exchange.admittedBy(
              caller -> {
                checkNetwork(transport, progress, caller);
                checkRate(progress, caller);
                permit.chargeTo(sharer(caller, match.path()));
                permit.enter();
                permit.admit(admission, queueTimeout(transport, match.route()));
              });
        }
        if (isRead(transport, match.route())) {
          limit.watch(transport::clientGone);
        }
        exchange.limitedBy(limit);
        Operation.interruptible()
            .execute(
                () -> {
                  if (principal != null && !match.route().access().admitsPeers()) {
                    permit.admit(admission, queueTimeout(transport, match.route()));
                  }
                  if (principal == null) {
                    match.handler().handle(exchange);
                  } else {
                    principal.actor().run(() -> match.handler().handle(exchange));
                  }
                });
      } catch (RuntimeException e) {
        throw limit.told(e);
      }
    } finally {
      permit.end();
      progress.status = exchange.status();
    }
    if (progress.status == 0) {
      throw new IllegalStateException("The handler of " + progress.route + " sent no response");
    }
  }

  /// A client cannot repeat a streamed body, so such a request waits without a limit.
  private Duration queueTimeout(Transport transport, Route route) {
    return switch (route.body().form()) {
      case IGNORED, WHOLE ->
          "true".equals(transport.header(RequestPermit.WAIT)) ? Duration.ZERO : queueTimeout;
      case LINES, STREAMED -> Duration.ZERO;
    };
  }

  /// Returns whether a request only reads, so that it can be abandoned at any point.
  private static boolean isRead(Transport transport, Route route) {
    return transport.method().equals("GET")
        || transport.method().equals("HEAD")
        || route.access().needs() == Right.READ;
  }

  /// Returns the key of the fair share that a request counts against: the caller, or the subject
  /// named in the path.
  private String sharer(@Nullable Principal principal, PathMatch match) {
    String named = sharer == null ? null : match.values().get(sharer);
    // A join token can name any peer, and must not use up that peer's share.
    if (named != null && (principal == null || principal.right() != Right.JOIN)) {
      return sharer + " " + named;
    }
    if (principal == null) {
      return "";
    }
    return principal.confined() ? "owner " + principal.owner() : principal.owner();
  }

  /// Authenticates the request again and fails if its credentials are no longer valid.
  private Principal authenticatedAgain(Transport transport) {
    return switch (authenticator.ofRequest(transport::headers)) {
      case Authentication.Granted granted -> granted.principal();
      case Authentication.Refused refused -> throw unauthorized(refused).raise();
    };
  }

  /// Returns whether the request needs no authentication: OPTIONS requests and open routes.
  private static boolean isOpen(Transport transport, Router.Found found) {
    return transport.method().equals("OPTIONS")
        || (found instanceof Router.Found.Match match
            && (match.route().access() == Access.OPEN
                || (match.route().access() == Access.LOCAL_OR_READ
                    && transport.header("Authorization") == null
                    && isLocal(transport))));
  }

  /// Returns whether a request comes over loopback, and no proxy has forwarded it.
  private static boolean isLocal(Transport transport) {
    InetAddress client = client(transport, TrustedProxies.NONE);
    return client != null && client.isLoopbackAddress();
  }

  private static @Nullable InetAddress client(Transport transport, TrustedProxies proxies) {
    String remote = transport.remoteAddress();
    return proxies.client(
        remote.substring(0, Math.max(0, remote.lastIndexOf(':'))),
        transport.requestHeaders().stream().map(Header::name),
        transport.headers(TrustedProxies.FORWARDED_FOR));
  }

  private static Failure unauthorized(Authentication.Refused refused) {
    Failure failure = Failure.of(401, ErrorCodes.UNAUTHORIZED, refused.message());
    for (String challenge : refused.challenges()) {
      failure = failure.header("WWW-Authenticate", challenge);
    }
    return failure;
  }

  /// Returns the failure if the principal may not use the route, otherwise null.
  private static @Nullable Failure forbidden(Principal principal, Router.Found.Match match) {
    Access access = match.route().access();
    if (principal.confined() && !access.admitsOwners()) {
      if (principal.user() != null) {
        return Failure.of(
            403,
            ErrorCodes.RIGHT_MISSING,
            "This operation is only for the users in cluster.operators.");
      }
      return Failure.of(
          403, ErrorCodes.RIGHT_MISSING, "An owner's token cannot be used for this operation.");
    }
    return access.permits(principal, match.path().values().get("peer"))
        ? null
        : Failure.of(
                403,
                ErrorCodes.RIGHT_MISSING,
                "The token lacks the permission required for this operation.")
            .with("needed", access.needs().word())
            .with("given", principal.right().word());
  }

  /// Returns the redirect target for a path with a trailing slash, or null. Redirects only ever
  /// point to a route of this API.
  private @Nullable String withoutTrailingSlash(Transport transport, List<String> segments) {
    String path = transport.rawPath();
    if (path.length() < 2 || !path.endsWith("/") || router.takesAll()) {
      return null;
    }
    List<String> shorter = segments.subList(0, segments.size() - 1);
    if (router.find(transport.method(), shorter) instanceof Router.Found.Nothing) {
      return null;
    }
    String query = transport.rawQuery();
    return path.substring(0, path.length() - 1) + (query == null ? "" : "?" + query);
  }

  private void fail(Transport transport, Progress progress, Failure failure) {
    for (Header header : failure.headers()) {
      transport.addHeader(header.name(), header.value());
    }
    transport.setHeader("Content-Type", errors.contentType());
    progress.status = failure.status();
    transport.answer(failure.status(), errors.body(failure, progress.requestId));
  }

  /// Sends an error response for an exception, if the response has not started yet.
  private void recover(Transport transport, Progress progress, RuntimeException thrown) {
    if (isClientGone(thrown)) {
      progress.status = CLIENT_CLOSED_REQUEST;
      transport.abort();
      return;
    }
    if (Failures.isDefect(thrown)) {
      LOG.atError()
          .setCause(thrown)
          .addKeyValue("api", name)
          .addKeyValue("request_id", progress.requestId)
          .addKeyValue("method", transport.method())
          .addKeyValue("route", progress.route)
          .log("Request failed with an internal error; request_id={}", progress.requestId);
    }
    if (transport.begun()) {
      // A stream reports the error in its trailer. Abort any other response so it looks incomplete.
      if (!transport.ended()) {
        transport.abort();
      }
      return;
    }
    try {
      fail(transport, progress, Failures.of(thrown, errors));
    } catch (RuntimeException e) {
      progress.status = CLIENT_CLOSED_REQUEST;
      transport.abort();
      if (!isClientGone(e)) {
        LOG.error("Cannot send the error response; request_id={}", progress.requestId, e);
      }
    }
  }

  private static boolean isClientGone(RuntimeException thrown) {
    return thrown instanceof ProblemException e && e.problem().code().equals(Transport.CLIENT_GONE);
  }

  private void note(Transport transport, Progress progress, long nanos) {
    try {
      observer.handled(
          new Handled(
              name,
              transport.method(),
              progress.route,
              progress.secretPath == null ? transport.rawPath() : progress.secretPath,
              progress.status,
              nanos,
              transport.bytesSent(),
              progress.owner,
              progress.requestId,
              transport.remoteAddress()));
    } catch (RuntimeException e) {
      LOG.error("A request observer failed; request_id={}", progress.requestId, e);
    }
  }

  /// Builds an [Api]. The router, error format and authenticator are required.
  public static final class Builder {

    private static final int IN_FLIGHT_MAX = 1024;

    private final String name;
    private @Nullable Router router;
    private @Nullable ErrorShape errors;
    private @Nullable Authenticator authenticator;
    private Cors cors = Cors.NONE;
    private @Nullable Set<String> hostNames;
    private TrustedProxies proxies = TrustedProxies.NONE;
    private boolean openToNetwork;
    private RequestsInFlight inFlight = new RequestsInFlight(IN_FLIGHT_MAX);
    private AdmissionQueue admission = new AdmissionQueue();
    private Duration queueTimeout = Duration.ZERO;
    private MemoryPool memory = MemoryPool.ofProcess();
    private @Nullable String sharer;
    private @Nullable OwnerRateLimit rateLimit;
    private Duration sharedFor = Duration.ZERO;
    private @Nullable BiConsumer<Api, Transport> relay;
    private List<Route> relayed = List.of();
    private @Nullable Mount mount;
    private RequestObserver observer = request -> {};

    private Builder(String name) {
      this.name = name;
    }

    /// Sets the routes.
    public Builder router(Router value) {
      router = value;
      return this;
    }

    /// Sets the error format.
    public Builder errors(ErrorShape value) {
      errors = value;
      return this;
    }

    /// Sets the authenticator.
    public Builder authenticator(Authenticator value) {
      authenticator = value;
      return this;
    }

    /// Sets the CORS policy. By default no cross-origin request is allowed.
    public Builder cors(Cors value) {
      cors = value;
      return this;
    }

    /// Sets the lower-case host names that are accepted, in addition to IP addresses and
    /// `localhost`, while authentication is disabled. By default all names are accepted.
    public Builder hostNames(Set<String> value) {
      hostNames = Set.copyOf(value);
      return this;
    }

    /// Sets the proxies that may report a client's address. By default, no proxy is trusted.
    public Builder trustedProxies(TrustedProxies value) {
      proxies = value;
      return this;
    }

    /// Sets whether a forwarded request may be accepted without credentials. By default it is not.
    public Builder openToNetwork(boolean value) {
      openToNetwork = value;
      return this;
    }

    /// Sets the limit on concurrent requests.
    public Builder inFlight(RequestsInFlight value) {
      inFlight = value;
      return this;
    }

    /// Sets the queue that all APIs of a process share, and the longest wait in it. By default the
    /// API has its own queue, which rejects no request.
    public Builder admission(AdmissionQueue queue, Duration timeout) {
      admission = queue;
      queueTimeout = timeout;
      return this;
    }

    /// Sets the memory budget shared by requests. The default is the pool of the process.
    public Builder memory(MemoryPool value) {
      memory = value;
      return this;
    }

    /// Sets the path parameter whose value gets its own fair share regardless of the caller. Many
    /// agents may use the same token.
    public Builder sharer(String name) {
      sharer = name;
      return this;
    }

    /// Sets the rate limit per owner. By default there is no limit.
    public Builder rateLimit(OwnerRateLimit value) {
      rateLimit = value;
      return this;
    }

    /// Sets how long shared caches may serve responses marked with [Exchange#mayBeKept].
    public Builder sharedFor(Duration time) {
      sharedFor = time;
      return this;
    }

    /// Sets the observer of completed requests.
    public Builder observer(RequestObserver value) {
      observer = value;
      return this;
    }

    /// Sets the relay for requests that match no route. This API's policies do not apply to them,
    /// but exceptions from the relay become error responses.
    /// @param routes the routes that the relay's destination serves
    public Builder relay(List<Route> routes, BiConsumer<Api, Transport> value) {
      relayed = routes;
      relay = value;
      return this;
    }

    /// Passes the selected requests to another API, to which none of this API's policies apply.
    public Builder mount(Predicate<Transport> selects, Api other) {
      mount = new Mount(selects, other);
      return this;
    }

    /// Builds the API.
    public Api build() {
      return new Api(
          this,
          Objects.requireNonNull(router, "router"),
          Objects.requireNonNull(errors, "errors"),
          Objects.requireNonNull(authenticator, "authenticator"));
    }
  }
}
