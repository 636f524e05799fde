package dev.pinfold.http;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.auth.Authentication;
import dev.pinfold.http.auth.Authenticator;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of one interface and the manners that all of its answers share.
///
/// A request goes through, in this order: its id, CORS, which page asks, who asks, how often, the
/// route, whether
/// they may, the bound on requests in flight, the handler, and the shape of errors. Open routes,
/// such as those of health, have no bound.
public final class Api {

  private static final Logger LOG = LoggerFactory.getLogger(Api.class);

  /// What is noted for a client that went before its answer was whole. It is never sent.
  private static final int CLIENT_CLOSED_REQUEST = 499;

  private final String name;
  private final Router router;
  private final ErrorShape errors;
  private final Authenticator authenticator;
  private final Set<String> ofConfined;
  private final Cors cors;
  private final PageRules pages;
  private final RequestsInFlight inFlight;
  private final RequestMemory memory;
  private final @Nullable String sharer;
  private final @Nullable OwnerRateLimit rateLimit;
  private final Duration sharedFor;
  private final RequestObserver observer;
  private final @Nullable BiConsumer<Api, Transport> relay;
  private final RequestIds requestIds = new RequestIds();

  private Api(Builder from, Router router, ErrorShape errors, Authenticator authenticator) {
    this.name = from.name;
    this.router = router;
    this.errors = errors;
    this.authenticator = authenticator;
    this.ofConfined = from.ofConfined;
    this.cors = from.cors;
    this.pages = new PageRules(from.cors, from.hostNames);
    this.inFlight = from.inFlight;
    this.memory = from.memory;
    this.sharer = from.sharer;
    this.rateLimit = from.rateLimit;
    this.sharedFor = from.sharedFor;
    this.observer = from.observer;
    this.relay = from.relay;
  }

  /// An API without manners yet.
  public static Builder named(String name) {
    return new Builder(name);
  }

  /// The name in logs and metrics.
  public String name() {
    return name;
  }

  /// The shape of errors, also of those that are found before there is a request to handle.
  public ErrorShape errors() {
    return errors;
  }

  /// Whether requests without credentials are let in.
  public boolean open() {
    return authenticator.open();
  }

  /// Answers one request. It throws nothing but what is beyond repair.
  public void handle(Transport transport) {
    long startNanos = System.nanoTime();
    RuntimeException unrelayed = null;
    if (relay != null && !hasRoute(transport)) {
      try {
        relay.accept(this, transport);
        return;
      } catch (RuntimeException e) {
        unrelayed = e;
      }
    }
    String requestId = requestIds.choose(transport.header(RequestIds.HEADER));
    Progress progress = new Progress(requestId);
    try {
      if (!transport.begun()) {
        transport.setHeader(RequestIds.HEADER, requestId);
      }
      if (unrelayed != null) {
        throw unrelayed;
      }
      answer(transport, progress);
    } catch (RuntimeException e) {
      recover(transport, progress, e);
    }
    note(transport, progress, System.nanoTime() - startNanos);
  }

  private boolean hasRoute(Transport transport) {
    List<String> segments = Router.segments(transport.rawPath());
    return segments != null
        && router.find(transport.method(), segments) instanceof Router.Found.Route;
  }

  /// The time that a client gives its request; null if it sets no limit.
  ///
  /// @throws ProblemException `invalid_timeout`
  public static @Nullable Duration timeGiven(Transport transport) {
    return TimeLimit.parse(transport.header(TimeLimit.HEADER));
  }

  /// What is known of a request so far.
  private static final class Progress {
    final String requestId;
    int status;
    String route = "";
    @Nullable String owner;

    Progress(String requestId) {
      this.requestId = requestId;
    }
  }

  private void answer(Transport transport, Progress progress) {
    if (Cors.isPreflight(transport) && !router.takesAll()) {
      cors.preflight(transport);
      progress.status = 204;
      return;
    }
    cors.mark(transport);
    List<String> segments = Router.segments(transport.rawPath());
    Router.Found found =
        segments == null ? new Router.Found.Nothing() : router.find(transport.method(), segments);
    Principal principal = null;
    if (!isOpen(transport, found)) {
      if (!router.takesAll()
          && (transport.method().equals("GET") || transport.method().equals("HEAD"))) {
        transport.setHeader("Cache-Control", "no-store");
      }
      // An API that passes all on leaves that to the one behind it, as preflights.
      Failure refusal = router.takesAll() ? null : pages.refusal(transport, authenticator.open());
      if (refusal != null) {
        fail(transport, progress, refusal);
        return;
      }
      switch (authenticator.ofRequest(transport::headers)) {
        case Authentication.Granted granted -> principal = granted.principal();
        case Authentication.Refused refused -> {
          fail(transport, progress, unauthorized(refused));
          return;
        }
      }
      progress.owner = principal.owner();
      long seconds = rateLimit == null ? 0 : rateLimit.secondsUntilAllowed(principal);
      if (seconds > 0) {
        fail(
            transport,
            progress,
            Failure.of(429, "too_many_requests", "too many requests")
                .header("Retry-After", Long.toString(seconds)));
        return;
      }
    }
    if (segments == null) {
      fail(
          transport,
          progress,
          Failure.of(400, "malformed_path", "The path holds a malformed escape."));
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
          fail(transport, progress, Failure.of(404, "not_found", "not found"));
      case Router.Found.OtherMethods other -> {
        progress.route = other.pattern();
        transport.setHeader("Allow", other.allow());
        transport.answer(405, null);
        progress.status = 405;
      }
      case Router.Found.Route route -> {
        progress.route = route.match().pattern();
        Failure forbidden =
            principal == null ? null : forbidden(principal, transport.method(), route);
        if (forbidden != null) {
          fail(transport, progress, forbidden);
          return;
        }
        run(transport, progress, route, principal);
      }
    }
  }

  private void run(
      Transport transport,
      Progress progress,
      Router.Found.Route route,
      @Nullable Principal principal) {
    Stay stay = new Stay(sharer(principal, route.match()), inFlight, memory);
    Exchange exchange =
        new Exchange(transport, progress.requestId, Query.parse(transport.rawQuery()), stay);
    exchange.matched(route.match());
    exchange.sharedFor(sharedFor);
    try (TimeLimit limit = TimeLimit.of(transport.header(TimeLimit.HEADER))) {
      try {
        if (principal != null) {
          exchange.authenticated(principal, () -> authenticatedAgain(transport));
          stay.enter();
        }
        route.handler().handle(exchange);
      } catch (RuntimeException e) {
        throw limit.told(e);
      }
    } finally {
      stay.end();
      progress.status = exchange.status();
    }
    if (progress.status == 0) {
      throw new IllegalStateException("The handler of " + progress.route + " gave no answer");
    }
  }

  /// Of whose share a request takes: the caller's, or that of whom its path is about.
  private String sharer(@Nullable Principal principal, PathMatch match) {
    String named = sharer == null ? null : match.values().get(sharer);
    if (named != null) {
      return sharer + " " + named;
    }
    if (principal == null) {
      return "";
    }
    return principal.confined() ? "owner " + principal.owner() : principal.owner();
  }

  /// Who asks, if the credentials still hold.
  private Principal authenticatedAgain(Transport transport) {
    return switch (authenticator.ofRequest(transport::headers)) {
      case Authentication.Granted granted -> granted.principal();
      case Authentication.Refused refused -> throw unauthorized(refused).raise();
    };
  }

  /// Whether nobody needs to be asked for: OPTIONS, and routes that say so.
  private static boolean isOpen(Transport transport, Router.Found found) {
    return transport.method().equals("OPTIONS")
        || (found instanceof Router.Found.Route route && route.needs() == Right.NONE);
  }

  private static Failure unauthorized(Authentication.Refused refused) {
    Failure failure = Failure.of(401, "unauthorized", refused.message());
    for (String challenge : refused.challenges()) {
      failure = failure.header("WWW-Authenticate", challenge);
    }
    return failure;
  }

  /// Why somebody may not take a route; null if she may.
  private @Nullable Failure forbidden(
      Principal principal, String method, Router.Found.Route route) {
    if (principal.confined()
        && !ofConfined.contains(
            (method.equals("HEAD") ? "GET" : method) + " " + route.match().pattern())) {
      return Failure.of(403, "right_missing", "An owner's token is not good for this.");
    }
    return principal.right().compareTo(route.needs()) >= 0
        ? null
        : Failure.of(403, "right_missing", "The token is not good for this.")
            .with("needed", route.needs().word())
            .with("given", principal.right().word());
  }

  /// Where to send a request whose path ends in a slash, or null if it does not, or if it would
  /// lead nowhere: a redirect only ever goes to a path of this API.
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

  /// Answers what was thrown, if it can still be answered.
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
          .log("A request failed by a defect; request_id={}", progress.requestId);
    }
    if (transport.begun()) {
      // A stream has told the reason in its trailer; what else has begun must not look whole.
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
        LOG.error("An error answer failed; request_id={}", progress.requestId, e);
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
              transport.rawPath(),
              progress.status,
              nanos,
              transport.bytesSent(),
              progress.owner,
              progress.requestId,
              transport.remoteAddress()));
    } catch (RuntimeException e) {
      LOG.error("An observer of requests failed; request_id={}", progress.requestId, e);
    }
  }

  /// Gathers what an API is made of. Routes, error shape and authenticator have no default.
  public static final class Builder {

    private static final int IN_FLIGHT_MAX = 1024;

    private final String name;
    private @Nullable Router router;
    private @Nullable ErrorShape errors;
    private @Nullable Authenticator authenticator;
    private Set<String> ofConfined = Set.of();
    private Cors cors = Cors.NONE;
    private @Nullable Set<String> hostNames;
    private RequestsInFlight inFlight = new RequestsInFlight(IN_FLIGHT_MAX);
    private RequestMemory memory = RequestMemory.ofHeap();
    private @Nullable String sharer;
    private @Nullable OwnerRateLimit rateLimit;
    private Duration sharedFor = Duration.ZERO;
    private @Nullable BiConsumer<Api, Transport> relay;
    private RequestObserver observer = request -> {};

    private Builder(String name) {
      this.name = name;
    }

    /// What it answers.
    public Builder router(Router value) {
      router = value;
      return this;
    }

    /// How it answers errors.
    public Builder errors(ErrorShape value) {
      errors = value;
      return this;
    }

    /// Whom it answers.
    public Builder authenticator(Authenticator value) {
      authenticator = value;
      return this;
    }

    /// The routes, such as `GET /pins/{cid}`, whose handlers keep a confined [Principal] to what is
    /// hers. All others refuse her.
    public Builder ofConfined(Set<String> routes) {
      ofConfined = Set.copyOf(routes);
      return this;
    }

    /// Which pages may ask; none, unless this is called.
    public Builder cors(Cors value) {
      cors = value;
      return this;
    }

    /// The names that it answers to besides addresses and `localhost` while it asks for no
    /// credentials, in lower case; all, unless this is called.
    public Builder hostNames(Set<String> value) {
      hostNames = Set.copyOf(value);
      return this;
    }

    /// How many requests it works on at a time.
    public Builder inFlight(RequestsInFlight value) {
      inFlight = value;
      return this;
    }

    /// What its requests may hold in memory together; a part of the heap, unless this is called.
    public Builder memory(RequestMemory value) {
      memory = value;
      return this;
    }

    /// Which name of a path stands for somebody with a share of its own, whoever asks: many agents
    /// may have one token.
    public Builder sharer(String name) {
      sharer = name;
      return this;
    }

    /// How often an owner may ask; without end, unless this is called.
    public Builder rateLimit(OwnerRateLimit value) {
      rateLimit = value;
      return this;
    }

    /// How long shared caches may keep the answers that [Exchange#mayBeKept].
    public Builder sharedFor(Duration time) {
      sharedFor = time;
      return this;
    }

    /// Who learns of its requests.
    public Builder observer(RequestObserver value) {
      observer = value;
      return this;
    }

    /// Who has the requests answered for which it has no route. Its manners are not applied to
    /// those, but what the relay throws is answered.
    public Builder relay(BiConsumer<Api, Transport> value) {
      relay = value;
      return this;
    }

    /// The API.
    public Api build() {
      return new Api(
          this,
          Objects.requireNonNull(router, "router"),
          Objects.requireNonNull(errors, "errors"),
          Objects.requireNonNull(authenticator, "authenticator"));
    }
  }
}
