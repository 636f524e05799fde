package dev.pinfold.http.proxy;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Router;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import java.util.List;
import java.util.function.Function;

/// Serves Kubo's RPC API for programs that know nothing of the cluster. Their pins become pins of
/// the cluster.
///
/// Like Kubo, the proxy accepts commands by `POST` only. Everything else, such as the web UI and
/// CORS
/// preflight requests, is forwarded to the daemon unchanged.
public final class IpfsProxy {

  private static final String API = "/api/v0/";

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
      Owners owners,
      Peers peers,
      UploadHandler uploads,
      Collecting collecting,
      ProxiedDaemon daemon,
      Function<String, Cid> resolver,
      boolean authorizing) {
    this.owners = owners;
    this.forwarder = new Forwarder(daemon, authorizing);
    this.pins = new PinCommands(service, this::owner, resolver);
    this.content = new ContentCommands(forwarder, uploads, this::owner);
    this.repo = new RepoCommands(forwarder, peers, collecting);
  }

  private Owner owner(Exchange exchange) {
    return owners.ensure(exchange.principal().owner());
  }

  /// Returns the proxy's routes.
  public Router router() {
    Router.Builder routes = Router.builder();
    pins(routes, "pin/add", pins::add);
    pins(routes, "pin/rm", pins::remove);
    pins(routes, "pin/ls", pins::list);
    pins(routes, "pin/update", pins::update);
    return routes
        // Served on every API, so that probes can recognize Pinfold.
        .openGet("/health/live", exchange -> exchange.empty(204))
        .post(API + "add", changing(content::add))
        .post(API + "block/put", changing(content::putBlock))
        .post(API + "dag/put", changing(content::putNode))
        .post(API + "dag/import", changing(content::importCar))
        .post(API + "repo/stat", repo::stat)
        .post(API + "repo/gc", changing(forwarder.guarded(repo::collect)))
        .otherwise(this::pass)
        .build();
  }

  /// Rejects suspended owners, even if the command changes only the daemon.
  private Handler changing(Handler handler) {
    return exchange -> {
      owner(exchange).checkMayWrite();
      handler.handle(exchange);
    };
  }

  private interface PinCommand {
    void run(Exchange exchange, List<String> paths);
  }

  /// The first argument may be part of the URL path.
  private void pins(Router.Builder routes, String name, PinCommand command) {
    routes
        .post(
            API + name,
            forwarder.guarded(exchange -> command.run(exchange, Arguments.paths(exchange, false))))
        .post(
            API + name + "/{arg...}",
            forwarder.guarded(exchange -> command.run(exchange, Arguments.paths(exchange, true))));
  }

  /// Treats every forwarded command as a write, because the proxy cannot tell which are read-only.
  /// A preflight request has no credentials and is exempt.
  private void pass(Exchange exchange) {
    boolean asks = exchange.method().equals("OPTIONS");
    Handler passing = asks ? forwarder::pass : changing(forwarder::pass);
    passing.handle(exchange);
  }
}
