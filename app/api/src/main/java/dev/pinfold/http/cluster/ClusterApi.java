package dev.pinfold.http.cluster;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.FOLLOWER;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.OPERATION;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.cluster.ClusterFailures.translatingErrors;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.STREAM;
import static dev.pinfold.http.limit.BodyLimit.kib;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.ApiDescription;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Greeting;
import dev.pinfold.http.Handler;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.Routes;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.exchange.PinStreams.Line;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinsetEntry;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinRecovery;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Withdrawal;
import java.net.URI;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The routes of the IPFS Cluster REST API. Reads show the caller's [VisiblePins], and writes
/// change its own requests. A response is sent once its effect is durable and visible to all later
/// requests. An invalid option changes nothing, and `mode=direct` is honoured on every route.
/// `local=true` refers to the [LocalPeer]. `cluster-openapi.yaml`, served at `/openapi.yaml`,
/// describes each route.
public final class ClusterApi {

  private static final String JSON = "application/json";
  private static final int PAGE = 500;

  /// The maximum number of concurrent full pinset streams per user.
  private static final int STREAMS_MAX = 16;

  private static final Greeting GREETING =
      new Greeting(
          "IPFS Cluster REST API",
          "IPFS Cluster clients, such as ipfs-cluster-ctl, connect to this address.",
          "pinfold pin add --name photos CID",
          List.of(
              "/pins lists the status of all pins",
              "/peers lists the IPFS peers",
              "/openapi.yaml describes the API"));

  /// The routes. Tenants may call only the `OWNER_` routes, and a suspended user may only read.
  public static final Routes<ClusterApi> ROUTES =
      new Routes<ClusterApi>()
          .add("GET /", OPEN, RETRY, a -> GREETING.linking(a.console))
          .add("GET /health", OPEN, RETRY, _ -> exchange -> exchange.empty(204))
          // Distinguishes Pinfold from IPFS Cluster.
          .add("GET /health/live", OPEN, RETRY, _ -> exchange -> exchange.empty(204))
          .add("GET /openapi.yaml", OPEN, RETRY, _ -> ApiDescription.of("cluster"))
          .add("POST /token", OWNER_READ, RETRY, NONE, a -> a.token)
          .add("GET /id", OWNER_READ, RETRY, a -> a.clusterPeers::id)
          .add("GET /version", OWNER_READ, RETRY, a -> a.clusterPeers::version)
          .add("GET /peers", OWNER_READ, RETRY, a -> a.clusterPeers::list)
          .add("POST /peers", ADMINISTER, ONCE, kib(64), a -> a.changing(a.clusterPeers::add))
          .add(
              "DELETE /peers/{peer}",
              ADMINISTER,
              ONCE,
              NONE,
              a -> a.changing(a.clusterPeers::remove))
          .add("GET /health/graph", READ, RETRY, a -> a.clusterPeers::graph)
          .add("GET /health/alerts", READ, RETRY, a -> a.metrics::alerts)
          .add("GET /health/bandwidth", READ, RETRY, a -> a.clusterPeers::bandwidth)
          .add("GET /monitor/metrics", OWNER_READ, RETRY, a -> a.metrics::names)
          .add("GET /monitor/metrics/{name}", READ, RETRY, a -> a.metrics::values)
          .add(
              "POST /ipfs/gc",
              ADMINISTER,
              ONCE,
              NONE,
              a -> a.changing(a.clusterPeers::collectGarbage))
          .add("POST /add", OWNER_PIN, ONCE, STREAM, a -> a.changing(a::add))
          .add("GET /allocations", OWNER_READ, FOLLOWER, a -> translatingErrors(a::allocations))
          .add(
              "GET /allocations/{cid}", OWNER_READ, FOLLOWER, a -> translatingErrors(a::allocation))
          .add("GET /pins", OWNER_READ, FOLLOWER, a -> translatingErrors(a::statuses))
          .add("GET /pins/{cid}", OWNER_READ, FOLLOWER, a -> translatingErrors(a::status))
          .add("POST /pins/recover", OWNER_PIN, ONCE, NONE, a -> a.changing(a::recoverAll))
          .add("POST /pins/{cid}/recover", OWNER_PIN, ONCE, NONE, a -> a.changing(a::recover))
          .add(
              "POST /pins/{cid}",
              OWNER_PIN,
              OPERATION,
              NONE,
              a -> a.changing(e -> a.pin(e, cid(e))))
          .add(
              "DELETE /pins/{cid}",
              OWNER_PIN,
              OPERATION,
              NONE,
              a -> a.changing(e -> a.unpin(e, cid(e))))
          .add(
              "POST /pins/{keyType:ipfs|ipns|ipld}/{path...}",
              OWNER_PIN,
              OPERATION,
              NONE,
              a -> a.changing(e -> a.pin(e, a.resolveAllowed(e))))
          .add(
              "DELETE /pins/{keyType:ipfs|ipns|ipld}/{path...}",
              OWNER_PIN,
              OPERATION,
              NONE,
              a -> a.changing(e -> a.unpin(e, a.resolve(e))));

  private final PinService service;
  private final PinStore store;
  private final PinStreams streams;
  private final Owners owners;
  private final Peers peers;
  private final Clock clock;
  private final @Nullable IpfsDaemon daemon;
  private final LocalPeer local;
  private final ClusterPeers clusterPeers;
  private final PeerMetrics metrics;
  private final UploadHandler uploadHandler;
  private final PinRecovery recovery;
  private final Priority highest;
  private final Handler token;
  private final @Nullable URI console;

  /// Creates the API.
  ///
  /// @param uploads null without an IPFS daemon; routes that need one then return 501
  /// @param highest the highest priority that tenants may request
  /// @param token serves `POST /token`
  /// @param console the console URL that `GET /` links to; null for no link
  public ClusterApi(
      Services services,
      ServerIdentity identity,
      @Nullable Uploads uploads,
      Collecting collecting,
      Priority highest,
      Handler token,
      @Nullable URI console,
      Clock clock) {
    this.highest = highest;
    this.token = token;
    this.console = console;
    this.service = services.pins();
    this.store = services.store();
    this.streams = new PinStreams(store, STREAMS_MAX);
    this.owners = services.owners();
    this.peers = services.peers();
    this.clock = clock;
    this.recovery = services.recovery();
    this.daemon = uploads == null ? null : uploads.daemon();
    this.local = new LocalPeer(peers, identity.localPeer(), daemon);
    this.clusterPeers =
        new ClusterPeers(peers, services.reconciler().triggers(), identity, local, collecting);
    this.metrics = new PeerMetrics(peers, store, clock);
    this.uploadHandler = new UploadHandler(uploads);
  }

  /// Wraps a handler that writes, so that suspended owners are rejected.
  private Handler changing(Handler handler) {
    return translatingErrors(exchange -> {
      owner(exchange).checkMayWrite();
      handler.handle(exchange);
    });
  }

  private Owner owner(Exchange exchange) {
    return owners.ensure(exchange.principal().owner());
  }

  private VisiblePins visible(Exchange exchange) {
    return VisiblePins.of(exchange.principal(), store, owners, peers);
  }

  private static Cid cid(Exchange exchange) {
    return ClusterFailures.cid(exchange.path("cid"));
  }

  /// Resolves a path that the denylist allows.
  private Cid resolveAllowed(Exchange exchange) {
    service.checkPath(
        "/" + exchange.path("keyType") + "/" + String.join("/", exchange.pathRest("path")));
    return resolve(exchange);
  }

  /// The CID that a path resolves to. A bare CID needs no daemon.
  private Cid resolve(Exchange exchange) {
    String keyType = exchange.path("keyType");
    // Clients generated from the OpenAPI document percent-encode the slashes.
    String rest = String.join("/", exchange.pathRest("path"));
    String path = "/" + keyType + "/" + rest;
    if (!keyType.equals("ipns")) {
      try {
        int slash = rest.indexOf('/');
        Cid root = Cid.parse(slash < 0 ? rest : rest.substring(0, slash));
        if (slash < 0 || slash == rest.length() - 1) {
          return root;
        }
      } catch (ProblemException e) {
        throw Failure.of(
                400,
                ErrorCodes.INVALID_PATH,
                "error parsing path: invalid path \""
                    + path
                    + "\": invalid cid: "
                    + e.problem().message())
            .raise();
      }
    }
    IpfsDaemon known = daemon;
    if (known == null) {
      throw Failure.of(
              501,
              ErrorCodes.NO_IPFS_DAEMON,
              "cannot resolve " + path + ": no IPFS daemon is configured (set ipfs.add-api)")
          .raise();
    }
    return known.resolve(exchange, path);
  }

  // ---- the pinset

  private void allocations(Exchange exchange) {
    Set<PinType> types = types(exchange.query().first("filter", ""));
    ExtensionFilter labels = PinOptions.filter(exchange.query());
    BiConsumer<PinsetEntry, JsonWriter> line =
        (pin, to) -> {
          PinSpec spec = pin.options();
          if (!pin.isReleased() && types.contains(spec.type()) && labels.matches(spec)) {
            ClusterJson.pin(pin, to);
          }
        };
    list(
        exchange,
        labels,
        (pin, to) -> line.accept(PinsetEntry.of(pin), to),
        sink -> streams.writeEntries(exchange.principal().owner(), line, sink));
  }

  /// Streams one line for each pin that matches the labels.
  ///
  /// @param all scans all pins; used for an operator whose filter is not selective
  private void list(Exchange exchange, ExtensionFilter labels, Line line, Consumer<ItemSink> all) {
    VisiblePins visible = visible(exchange);
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        JSON,
        WhenEmpty.NO_CONTENT,
        sink -> {
          if (visible.isTenant() || labels.isNarrow()) {
            visible.write(labels, line, sink);
          } else {
            all.accept(sink);
          }
        });
  }

  /// The types in a filter; unknown words are ignored unless all are unknown.
  private static Set<PinType> types(String filter) {
    Set<PinType> types = EnumSet.noneOf(PinType.class);
    for (String part : filter.split(",", -1)) {
      if (part.isEmpty() || part.equals("all")) {
        types.addAll(EnumSet.allOf(PinType.class));
      } else {
        PinType.of(part).ifPresent(types::add);
      }
    }
    if (types.isEmpty()) {
      throw Failure.of(400, ErrorCodes.INVALID_FILTER, "invalid filter value").raise();
    }
    return types;
  }

  private void allocation(Exchange exchange) {
    Pin pin = visible(exchange).view(store.cachedPin(cid(exchange)));
    if (pin == null || pin.isReleased()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND, ErrorCodes.NOT_PINNED, "pin is not part of the pinset"));
    }
    exchange.mayBeKept(ReadCache.ofPin(pin.cid()));
    exchange.json(ClusterJson.pin(pin));
  }

  // ---- status

  private void status(Exchange exchange) {
    Cid cid = cid(exchange);
    exchange.mayBeKept(ReadCache.ofPin(cid));
    Pin pin = visible(exchange).view(store.cachedPin(cid));
    exchange.json(info(local.selected(exchange)).document(cid, pin));
  }

  /// @param peer the one peer to show; null for all
  private PinInfo info(@Nullable String peer) {
    return new PinInfo(peers, Set.of(), peer, clock.instant());
  }

  private void statuses(Exchange exchange) {
    String cids = exchange.query().first("cids", "");
    if (!cids.isEmpty()) {
      some(exchange, cids);
      return;
    }
    Set<TrackerStatus> wanted = TrackerStatus.filter(exchange.query().first("filter", ""));
    if (wanted == null) {
      throw Failure.of(400, ErrorCodes.INVALID_FILTER, "invalid filter value").raise();
    }
    ExtensionFilter labels = PinOptions.filter(exchange.query());
    PinInfo info = new PinInfo(peers, wanted, local.selected(exchange), clock.instant());
    // The work queues contain the pins of all owners.
    Set<PlacementStatus> queued = exchange.principal().confined() ? null : info.queued(store);
    if (queued != null) {
      unsettled(exchange, info, labels, queued);
      return;
    }
    Line line =
        (pin, to) -> {
          if (labels.matches(pin.spec()) && info.matches(pin)) {
            info.write(pin.cid(), pin, to);
          }
        };
    list(exchange, labels, line, sink -> streams.write(exchange.principal().owner(), line, sink));
  }

  private void some(Exchange exchange, String text) {
    List<Cid> cids = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      cids.add(ClusterFailures.cid(part));
    }
    PinInfo info = info(local.selected(exchange));
    VisiblePins visible = visible(exchange);
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        JSON,
        WhenEmpty.NO_CONTENT,
        sink -> {
          for (int from = 0; from < cids.size(); from += PinStreams.PINS) {
            List<Cid> some = cids.subList(from, Math.min(cids.size(), from + PinStreams.PINS));
            List<@Nullable Pin> pins = store.pins(some);
            for (int i = 0; i < some.size(); i++) {
              sink.item(info.document(some.get(i), visible.view(pins.get(i))));
            }
          }
        });
  }

  /// Lists pins with unfinished work from the work queues, without a full scan.
  private void unsettled(
      Exchange exchange, PinInfo info, ExtensionFilter labels, Set<PlacementStatus> statuses) {
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        JSON,
        WhenEmpty.NO_CONTENT,
        sink -> {
          String token = null;
          do {
            PinStore.PinPage page =
                statuses.isEmpty()
                    ? new PinStore.PinPage(List.of(), null)
                    : store.unsettled(statuses, PAGE, token);
            for (Pin pin : page.pins()) {
              if (info.matches(pin) && labels.matches(pin.spec())) {
                sink.item(info.document(pin.cid(), pin));
              }
            }
            token = page.next();
          } while (token != null);
        });
  }

  // ---- changes

  /// Reads the options of a pin. A tenant has the same limits as an owner's token.
  private PinSpec options(Exchange exchange) {
    PinSpec spec =
        PinOptions.read(
            exchange.query(),
            service.confirmedClock().forDeadlines(),
            id -> peers.find(id) != null);
    if (exchange.principal().confined()) {
      PinOptions.checkForTenant(spec, highest);
    }
    return spec;
  }

  private void add(Exchange exchange) {
    uploadHandler.add(exchange, () -> owner(exchange), () -> options(exchange));
  }

  private void pin(Exchange exchange, Cid cid) {
    PinSpec spec = options(exchange);
    Owner owner = owner(exchange);
    Operation operation = IdempotencyKey.relayed(exchange, owner.number(), 0);
    Outcome.Done done = service.want(owner, PinOptions.wish(cid, spec).as(operation));
    exchange.json(ClusterJson.madePin(changed(exchange, done)));
  }

  private void unpin(Exchange exchange, Cid cid) {
    Owner owner = owner(exchange);
    Operation operation = IdempotencyKey.relayed(exchange, owner.number(), 0);
    Outcome outcome = service.release(owner, List.of(Withdrawal.of(cid).as(operation))).getFirst();
    exchange.json(ClusterJson.pin(changed(exchange, outcome.orThrow())));
  }

  /// Returns the caller's view of the pin that it has changed.
  private Pin changed(Exchange exchange, Outcome.Done done) {
    Pin pin = Objects.requireNonNull(done.pin(), "pin");
    return exchange.principal().confined()
        ? visible(exchange).view(pin, Objects.requireNonNull(done.request(), "request"))
        : pin;
  }

  private void recover(Exchange exchange) {
    Cid cid = cid(exchange);
    VisiblePins visible = visible(exchange);
    Pin pin = visible.view(store.pin(cid));
    String peer = local.selected(exchange);
    Pin recovered = pin == null ? null : recovery.recover(cid, peer, visible::includes);
    exchange.json(info(peer).document(cid, visible.view(recovered)));
  }

  /// Retries a tenant's failed pins. Agents verify all of their pins only for an operator.
  private void recoverOwn(Exchange exchange, @Nullable String peer) {
    VisiblePins visible = visible(exchange);
    PinInfo info = info(peer);
    Line retry =
        (pin, to) -> {
          if (pin.placements().entrySet().stream()
              .filter(entry -> peer == null || peer.equals(entry.getKey()))
              .anyMatch(entry -> entry.getValue().status() == PlacementStatus.FAILED)) {
            Outcome outcome =
                service.recover(List.of(pin.cid()), peer, visible::includes).getFirst();
            info.write(pin.cid(), visible.view(outcome.orThrow().pin()), to);
          }
        };
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        JSON, WhenEmpty.NO_CONTENT, sink -> visible.write(ExtensionFilter.ANY, retry, sink));
  }

  private void recoverAll(Exchange exchange) {
    String peer = local.selected(exchange);
    if (exchange.principal().confined()) {
      recoverOwn(exchange, peer);
      return;
    }
    if (peer == null) {
      recovery.verifyAllPeers();
    } else {
      recovery.verify(peer);
    }
    Set<PlacementStatus> failed = EnumSet.of(PlacementStatus.FAILED, PlacementStatus.UNPIN_FAILED);
    PinInfo info = info(peer);
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        JSON,
        WhenEmpty.NO_CONTENT,
        sink -> {
          String token = null;
          do {
            PinStore.PinPage page =
                peer == null
                    ? store.unsettled(failed, PAGE, token)
                    : store.unsettled(peer, failed, PAGE, token);
            for (Pin pin : page.pins()) {
              sink.item(info.document(pin.cid(), service.recover(pin.cid(), peer)));
            }
            token = page.next();
          } while (token != null);
        });
  }
}
