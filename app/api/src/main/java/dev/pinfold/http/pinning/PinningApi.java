package dev.pinfold.http.pinning;

import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.Access.PIN;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.FOLLOWER;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.OPERATION;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.kib;
import static dev.pinfold.http.limit.BodyLimit.lines;
import static dev.pinfold.http.pinning.Refusals.refusing;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.ApiDescription;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Greeting;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Routes;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.published.PublishedPinsets;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Priority;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.QuotaFailures;
import dev.pinfold.pins.service.Wish;
import java.net.URI;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The routes of the IPFS Pinning Service API.
/// Owners are isolated: other owners' requests are not found. `/openapi.yaml` describes each route,
/// parameter and error, and marks the extensions to the specification.
public final class PinningApi {

  private static final String JSON = "application/json";

  private static final Greeting GREETING =
      new Greeting(
          "IPFS Pinning Service API",
          "Configure your pinning client with this address and a token.",
          "ipfs pin remote service add pinfold THIS-ADDRESS TOKEN",
          List.of("/openapi.yaml describes the API"));

  /// The routes, for an API with [dev.pinfold.http.error.ErrorShape#pinningService].
  public static final Routes<PinningApi> ROUTES =
      new Routes<PinningApi>()
          .add("GET /", OPEN, RETRY, a -> GREETING.linking(a.console))
          .add("GET /health", OPEN, RETRY, _ -> exchange -> exchange.empty(204))
          .add("GET /health/live", OPEN, RETRY, _ -> exchange -> exchange.empty(204))
          .add("GET /openapi.yaml", OPEN, RETRY, _ -> ApiDescription.of("pinning"))
          .add("POST /token", READ, RETRY, NONE, a -> a.tokens)
          .add("GET /pinsets/{name}", OPEN, RETRY, a -> a.published::index)
          .add("GET /pinsets/{name}/{page}", OPEN, RETRY, a -> a.published::page)
          .add("GET /pins", READ, FOLLOWER, a -> refusing(a::list))
          .add("POST /pins", PIN, OPERATION, kib(1024), a -> refusing(a::add))
          .add("GET /pins/{requestid}", READ, FOLLOWER, a -> refusing(a::get))
          .add("POST /pins/{requestid}", PIN, OPERATION, kib(1024), a -> refusing(a::replace))
          .add("DELETE /pins/{requestid}", PIN, OPERATION, NONE, a -> refusing(a::delete))
          .add(
              "POST /bulk/pins",
              PIN,
              ONCE,
              lines(64),
              a -> refusing(e -> a.bulk.pin(e, a.writing(e))))
          .add(
              "POST /bulk/unpins",
              PIN,
              ONCE,
              lines(64),
              a -> refusing(e -> a.bulk.unpin(e, a.writing(e))))
          .add(
              "POST /bulk/statuses",
              READ,
              RETRY,
              lines(64),
              a -> refusing(e -> a.bulk.tell(e, () -> a.owner(e.principalNow()))));

  private final PinService service;
  private final PinStore store;
  private final QuotaFailures quotaFailures;
  private final Owners owners;
  private final OwnRequests requests;
  private final PinStatusJson json;
  private final BulkPins bulk;
  private final PageCounts counts;
  private final Priority highest;
  private final Handler tokens;
  private final PublishedPinsets published;
  private final @Nullable URI console;

  /// @param delegates up to 20 multiaddresses that end in a peer ID; empty to use those of the live
  ///     peers
  /// @param highest the highest priority that owners may request
  /// @param tokens serves `POST /token`
  /// @param console the console URL that `GET /` links to; null for no link
  /// @throws IllegalArgumentException if there are too many delegates, or one lacks a peer ID
  /// @throws ProblemException `invalid_multiaddr`
  public PinningApi(
      PinService service,
      PinStore store,
      QuotaFailures quotaFailures,
      Owners owners,
      Peers peers,
      List<String> delegates,
      Priority highest,
      Handler tokens,
      PublishedPinsets published,
      @Nullable URI console,
      Clock clock) {
    this.tokens = tokens;
    this.published = published;
    this.console = console;
    this.service = service;
    this.store = store;
    this.quotaFailures = quotaFailures;
    this.owners = owners;
    this.json = new PinStatusJson(store, peers, new Delegates(delegates, peers, clock));
    this.requests = new OwnRequests(service, store, quotaFailures);
    this.bulk = new BulkPins(service, requests, json, highest);
    this.counts = new PageCounts(store);
    this.highest = highest;
  }

  // ---- one pin

  private void list(Exchange exchange) {
    Owner owner = owner(exchange);
    exchange.hold(PinStreams.HELD_BYTES);
    Listing page =
        Listing.read(
            store,
            counts,
            ListParameters.read(exchange.query(), owner.number()),
            exchange::takeTurn);
    RequestId next = page.next();
    if (next != null) {
      exchange.setHeader("X-Next-Cursor", next.toString());
    }
    exchange.mayBeKept(ReadCache.ofLists(owner.number()));
    exchange.json(out -> json.results(page, out));
  }

  private void add(Exchange exchange) {
    Owner owner = writer(exchange);
    PinObject pin = body(exchange);
    Outcome.Done done =
        service.want(
            owner,
            new Wish(pin.cid(), pin.spec(), false, operation(exchange, owner, "/pins", pin), null));
    accepted(exchange, done);
  }

  private void get(Exchange exchange) {
    Owner owner = owner(exchange);
    String text = exchange.path("requestid");
    RequestId id = requests.id(owner, text);
    PinRequest request = id.owner() == owner.number() ? store.cachedRequest(id) : null;
    if (request == null) {
      QuotaFailures.Failed failed = quotaFailures.find(owner, id);
      if (failed == null) {
        throw Refusals.unknownRequest(text);
      }
      exchange.json(json.one(failed));
      return;
    }
    exchange.mayBeKept(ReadCache.ofPin(request.cid()));
    exchange.json(json.one(request));
  }

  private void replace(Exchange exchange) {
    Owner owner = writer(exchange);
    String text = exchange.path("requestid");
    Optional<RequestId> parsed = RequestId.parse(text);
    PinObject pin = body(exchange);
    String path = "/pins/" + parsed.map(RequestId::toString).orElse(text);
    Operation operation = operation(exchange, owner, path, pin);
    RequestId old = parsed.orElseGet(() -> requests.replaced(owner, text, operation));
    if (exchange.header(IdempotencyKey.HEADER) == null && !requests.isDone(operation)) {
      requests.find(owner, old.toString());
    }
    accepted(exchange, service.replace(owner, old, pin.cid(), pin.spec(), operation));
  }

  private void delete(Exchange exchange) {
    Owner owner = writer(exchange);
    requests.release(
        owner, exchange.path("requestid"), IdempotencyKey.relayed(exchange, owner.number(), 0));
    exchange.empty(202);
  }

  private void accepted(Exchange exchange, Outcome.Done done) {
    exchange.answer(202, JSON, json.one(requests.made(done), done.repeated() ? null : done.pin()));
  }

  private PinObject body(Exchange exchange) {
    return PinObject.read(Json.parse(exchange.bytes()), highest);
  }

  private static @Nullable Operation operation(
      Exchange exchange, Owner owner, String path, PinObject pin) {
    IdempotencyKey key = IdempotencyKey.of(exchange);
    return key == null ? null : key.operation(owner.number(), "POST", path, pin.canonical());
  }

  // ---- owners

  private Owner owner(Exchange exchange) {
    return owner(exchange.principal());
  }

  private Owner owner(Principal principal) {
    Owner owner = owners.find(principal.owner());
    if (owner == null) {
      throw Refusals.noOwner(principal.owner());
    }
    return owner;
  }

  /// Returns the calling owner after checking that it may write.
  private Owner writer(Exchange exchange) {
    Owner owner = owner(exchange);
    owner.checkMayWrite();
    return owner;
  }

  /// The owner, looked up at each call: its permissions can change while the client sends.
  private Supplier<Owner> writing(Exchange exchange) {
    writer(exchange);
    return () -> owner(exchange.principalNow());
  }
}
