package dev.pinfold.http.proxy;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.OPERATION;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.CONFIGURED;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.STREAM;

import dev.pinfold.http.Access;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Route;
import dev.pinfold.http.Routes;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.VisiblePins;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Serves Kubo's RPC API for programs that know nothing of the cluster. Their pins become pins of
/// the cluster.
///
/// Like Kubo, the proxy accepts commands by `POST` only. Everything else, such as the web UI and
/// CORS preflight requests, is forwarded to the daemon unchanged, as far as [ContentCommands]
/// allows
/// it.
public final class IpfsProxy {

  /// The routes.
  public static final Routes<IpfsProxy> ROUTES = routes();

  private final Forwarder forwarder;
  private final Owners owners;
  private final PinCommands pins;
  private final ContentCommands content;
  private final RepoCommands repo;

  /// Creates a proxy in front of a daemon.
  ///
  /// @param resolver resolves a path to a CID
  /// @param authorizing whether the clients' `Authorization` header is forwarded
  public IpfsProxy(
      PinService service,
      PinStore store,
      Owners owners,
      Peers peers,
      UploadHandler uploads,
      Collecting collecting,
      ProxiedDaemon daemon,
      BiFunction<Exchange, String, Cid> resolver,
      boolean authorizing) {
    this.owners = owners;
    this.forwarder = new Forwarder(daemon, authorizing);
    Function<Exchange, VisiblePins> visible =
        exchange -> VisiblePins.of(exchange.principal(), store, owners, peers);
    this.pins = new PinCommands(service, store, this::owner, visible, resolver);
    this.content = new ContentCommands(forwarder, uploads, this::owner, pins::isInVisiblePin);
    this.repo = new RepoCommands(forwarder, peers, collecting);
  }

  private static Routes<IpfsProxy> routes() {
    Routes<IpfsProxy> routes = new Routes<>();
    routes = withPinCommand(routes, "POST /api/v0/pin/add", OWNER_PIN, OPERATION, PinCommands::add);
    routes =
        withPinCommand(routes, "POST /api/v0/pin/rm", OWNER_PIN, OPERATION, PinCommands::remove);
    routes = withPinCommand(routes, "POST /api/v0/pin/ls", OWNER_READ, RETRY, PinCommands::list);
    routes =
        withPinCommand(routes, "POST /api/v0/pin/update", OWNER_PIN, ONCE, PinCommands::update);
    return routes
        // Served on every API, so that probes can recognize Pinfold.
        .add("GET /health/live", OPEN, ONCE, _ -> exchange -> exchange.empty(204))
        // The `ipfs` command asks for the version before any other command.
        .add("POST /api/v0/version", OWNER_READ, ONCE, STREAM, a -> a.content::other)
        .add("POST /api/v0/add", OWNER_PIN, ONCE, STREAM, a -> a.changing(a.content::add))
        .add(
            "POST /api/v0/block/put", OWNER_PIN, ONCE, STREAM, a -> a.changing(a.content::putBlock))
        .add("POST /api/v0/dag/put", OWNER_PIN, ONCE, STREAM, a -> a.changing(a.content::putNode))
        .add(
            "POST /api/v0/dag/import",
            OWNER_PIN,
            ONCE,
            STREAM,
            a -> a.changing(a.content::importCar))
        .add("POST /api/v0/repo/stat", ADMINISTER, ONCE, STREAM, a -> a.repo::stat)
        .add(
            "POST /api/v0/repo/gc",
            ADMINISTER,
            ONCE,
            NONE,
            a -> a.changing(a.forwarder.guarded(a.repo::collect)))
        .add(Route.ANY, OWNER_PIN, ONCE, STREAM, a -> a::pass);
  }

  private Owner owner(Exchange exchange) {
    return owners.ensure(exchange.principal().owner());
  }

  /// Rejects suspended owners, even if the command changes only the daemon.
  private Handler changing(Handler handler) {
    return exchange -> {
      owner(exchange).checkMayWrite();
      handler.handle(exchange);
    };
  }

  private interface PinCommand {
    void run(PinCommands pins, Exchange exchange, List<String> paths);
  }

  /// Declares a pin command, whose first argument may be part of the URL path.
  private static Routes<IpfsProxy> withPinCommand(
      Routes<IpfsProxy> routes,
      String name,
      Access access,
      ForwardingPolicy policy,
      PinCommand command) {
    return routes
        .add(name, access, policy, CONFIGURED, a -> a.pinCommand(command, false))
        .add(name + "/{arg...}", access, policy, CONFIGURED, a -> a.pinCommand(command, true));
  }

  private Handler pinCommand(PinCommand command, boolean inPath) {
    return forwarder.guarded(
        exchange -> command.run(pins, exchange, Arguments.paths(exchange, inPath)));
  }

  /// Treats every forwarded command as a write, because the proxy does not know which are
  /// read-only.
  /// A preflight request has no credentials. Only those for commands are forwarded, because the
  /// daemon's other handlers, such as `/debug/vars`, respond to any method.
  private void pass(Exchange exchange) {
    if (!exchange.method().equals("OPTIONS")) {
      changing(content::other).handle(exchange);
    } else if (exchange.rawPath().startsWith("/api/v0/") && !exchange.rawPath().contains("..")) {
      forwarder.pass(exchange);
    } else {
      exchange.empty(204);
    }
  }
}
