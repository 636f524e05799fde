package dev.pinfold.gateway;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.access.TrustedProxies;
import dev.pinfold.gateway.dag.DagException;
import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.gateway.routing.Routing;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.access.AccessDecision.Refusal;
import dev.pinfold.pins.access.EgressMeter;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/// Serves IPFS gateway requests. A request passes the denylist and the access decision before a
/// `Delivery` sends its content.
///
/// Thread-safe. Each request needs a thread that may block.
public final class Gateway implements AutoCloseable {

  /// The configuration of a gateway.
  ///
  /// @param open whether blocks other than pinned roots are served
  /// @param domains the lower-case host names that serve subdomains
  /// @param memoryBytes the budget of all responses in progress
  /// @param connectionsMax the limit on connections to daemons
  public record Settings(
      boolean open,
      List<String> domains,
      long cacheBytes,
      long memoryBytes,
      int connectionsMax,
      Duration holderTimeout,
      Duration writeTimeout,
      TrustedProxies proxies) {}

  /// The components that depend on an open store.
  ///
  /// @param routing null if delegated routing is disabled
  public record Fleet(Holders holders, @Nullable Routing routing) {}

  /// The result of a request.
  ///
  /// @param status 499 if the reader disconnected; for an aborted response, that of its cause
  /// @param complete false if the listener must abort the response
  public record Outcome(int status, long bytesSent, boolean complete) {}

  /// The current memory use, and counts since the start.
  public record Statistics(long cacheHits, long holderFailures, long aborted, long memoryBytes) {}

  private static final System.Logger LOG = System.getLogger(Gateway.class.getName());

  /// The write buffer, the thread's stack, the headers and a TLS record. The read buffer is not on
  /// the heap.
  private static final int REQUEST_BYTES = Reply.WRITE_BYTES + (32 << 10);

  /// The empty block, with which clients test a gateway.
  private static final Cid PROBE = Cid.parse("bafkqaaa");

  final Settings settings;
  final GatewayAccess access;
  final Supplier<Takedowns> takedowns;
  final EgressMeter meter;
  final ConnectionPool connections;
  final BlockCache cache;
  final ContentTypes types;

  private final Supplier<@Nullable Fleet> fleet;
  private final MemoryPool budget;
  private final LongAdder cacheHits = new LongAdder();
  private final LongAdder aborted = new LongAdder();
  private final Seldom seldom = new Seldom();

  /// Creates a gateway.
  ///
  /// @param fleet returns null until the store is open
  public Gateway(
      Settings settings,
      Supplier<Takedowns> takedowns,
      GatewayAccess access,
      EgressMeter meter,
      Supplier<@Nullable Fleet> fleet) {
    this.settings = settings;
    this.takedowns = takedowns;
    this.access = access;
    this.meter = meter;
    this.fleet = fleet;
    this.budget = new MemoryPool(settings.memoryBytes());
    this.cache = new BlockCache(settings.cacheBytes());
    this.types = new ContentTypes(settings.cacheBytes() > 0);
    this.connections =
        new ConnectionPool(
            "gateway-connections", settings.holderTimeout(), settings.connectionsMax());
  }

  /// Sends the response to a request.
  public Outcome serve(Request http, Response response) {
    Reply reply = new Reply(response, settings.writeTimeout());
    try {
      try (Reservation memory = new Reservation(budget, Request.getRemoteAddr(http))) {
        memory.add(REQUEST_BYTES);
        dispatch(http, reply, memory);
      } catch (RuntimeException e) {
        Rejection rejection = explain(e);
        if (reply.hasStarted()) {
          aborted.increment();
          return new Outcome(rejection.status, reply.sent(), false);
        }
        reject(http, reply, rejection);
      }
      return new Outcome(response.getStatus(), reply.sent(), true);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot send a gateway response", e);
      return new Outcome(499, reply.sent(), false);
    }
  }

  private void dispatch(Request http, Reply reply, Reservation memory) throws IOException {
    if (ReaderRequest.header(http, HttpHeader.VIA).contains(Holder.VIA)) {
      throw new Rejection(508, "this address belongs to Pinfold's gateway, not to a daemon");
    }
    // Jetty accepts a negative length in HTTP/2.
    if (ReaderRequest.header(http, HttpHeader.CONTENT_LENGTH).startsWith("-")) {
      throw new Rejection(400, "Content-Length must not be negative");
    }
    if (route(http, reply)) {
      return;
    }
    switch (http.getMethod()) {
      case "GET", "HEAD" -> {
        ReaderRequest request = ReaderRequest.parse(http, settings.domains(), access);
        Takedowns denied = takedowns.get();
        Grant grant = admit(request, denied);
        try (ServedBlocks blocks = new ServedBlocks(this, request, grant, denied, memory)) {
          new Delivery(this, request, grant, reply, blocks).run();
          cacheHits.add(blocks.isCacheHit() ? 1 : 0);
        }
      }
      case "OPTIONS" -> reply.replace(200, Map.of(), new byte[0]);
      default ->
          throw new Rejection(
              405, "the gateway is read-only", Map.of("Allow", "GET, HEAD, OPTIONS"));
    }
  }

  private Grant admit(ReaderRequest request, Takedowns denied) {
    Target target = request.target();
    if (target.path().indexOf('/') < 0 && request.http().getHeaders().contains("Service-Worker")) {
      throw new Rejection(400, "a service worker must not control all of /ipfs/");
    }
    if (target.root().equals(PROBE)) {
      return new Grant(List.of(), 0, false, false, 0);
    }
    List<String> path = target.segments();
    denied.requireAllowed(target.root(), String.join("/", path));
    Grant grant =
        switch (request.decide(access, settings.proxies(), path)) {
          case Grant granted -> granted;
          case Refusal refusal -> throw rejection(refusal);
        };
    boolean anyBlock = settings.open() && request.host().owner() == 0;
    if (!grant.wholeDag() && !anyBlock && !request.readsRootOnly()) {
      throw new Rejection(
          404, "the CID is not pinned recursively, so only its block is served (?format=raw)");
    }
    return grant;
  }

  private static Rejection rejection(Refusal refusal) {
    Map<String, String> headers = new HashMap<>();
    if (refusal.reason().status() == 401) {
      headers.put("WWW-Authenticate", "Bearer");
    }
    if (refusal.retryAfter().isPositive()) {
      headers.put("Retry-After", Long.toString(refusal.retryAfter().toSeconds()));
    }
    return new Rejection(refusal.reason().status(), refusal.reason().message(), headers);
  }

  /// Responds if this is a request for delegated routing, and returns whether it is.
  private boolean route(Request http, Reply reply) throws IOException {
    HttpURI uri = http.getHttpURI();
    if (uri.getPath() == null || !uri.getPath().startsWith(Routing.PREFIX)) {
      return false;
    }
    String name = ReaderRequest.hostName(http);
    Routing routing = fleet().routing();
    if (routing == null || ReaderRequest.domainOf(name, settings.domains()) != null) {
      return false;
    }
    GatewayHost host = access.host(name);
    Routing.Reply routed =
        routing.respond(
            http.getMethod(),
            uri.getPath(),
            uri.getQuery(),
            cid ->
                !takedowns.get().denies(cid, "")
                        && access.admit(host, cid, List.of(), null, null) instanceof Grant grant
                    ? grant.pins()
                    : null,
            settings.open() && host.owner() == 0
                ? URI.create(ReaderRequest.scheme(http) + "://" + uri.getAuthority())
                : null);
    reply.replace(routed.status(), routed.headers(), routed.body());
    return true;
  }

  Fleet fleet() {
    Fleet current = fleet.get();
    if (current == null) {
      throw Rejection.unavailable("the server is starting; retry later");
    }
    return current;
  }

  /// Readers are anonymous, so the details of a server's failure go only to the log.
  private Rejection explain(RuntimeException failure) {
    if (failure instanceof Rejection rejection) {
      return rejection;
    }
    if (failure instanceof DagException unreadable) {
      return new Rejection(
          unreadable.unsupported ? 501 : 422, String.valueOf(failure.getMessage()));
    }
    String code = failure instanceof ProblemException known ? known.problem().code() : "";
    seldom.say(
        code,
        more -> LOG.log(System.Logger.Level.WARNING, "a gateway request failed" + more, failure));
    return code.isEmpty()
        ? new Rejection(500, "internal error")
        : Rejection.unavailable("the gateway cannot serve the request (" + code + "); retry later");
  }

  private static void reject(Request http, Reply reply, Rejection rejection) throws IOException {
    Map<String, String> headers = new HashMap<>(rejection.headers);
    headers.put("Content-Type", "text/plain; charset=utf-8");
    headers.put("X-Content-Type-Options", "nosniff");
    headers.put("Cache-Control", "no-store");
    boolean uncached =
        rejection.status == 404
            && !rejection.missingPath
            && http.getHeaders().contains(HttpHeader.CACHE_CONTROL, "only-if-cached");
    reply.replace(
        uncached ? 412 : rejection.status,
        headers,
        (rejection.getMessage() + "\n").getBytes(StandardCharsets.UTF_8));
  }

  public Statistics statistics() {
    return new Statistics(
        cacheHits.sum(), connections.failures(), aborted.sum(), budget.reserved());
  }

  @Override
  public void close() {
    connections.close();
  }
}
