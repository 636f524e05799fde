package dev.pinfold.http.proxy;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Query;
import dev.pinfold.http.cluster.UploadCommand;
import dev.pinfold.http.cluster.UploadCommand.Format;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.Failure;
import dev.pinfold.pins.service.Owner;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Handles the commands that store or read content. `ipfs add`, `block put`, `dag put` and `dag
/// import` are uploads if they pin, or if the caller is a tenant or has a byte quota. Such a caller
/// can run no other command that makes the daemon fetch a DAG or keep content, and a tenant reads
/// only its own pins.
final class ContentCommands {

  /// The commands that store nothing and, with `offline`, fetch only the blocks along a path.
  private static final Pattern READING =
      Pattern.compile(
          "/api/v0/(cat|get|ls|refs|resolve|block/(get|stat)|dag/(get|stat|resolve|export)"
              + "|id|version|commands)");

  private final Forwarder forwarder;
  private final UploadHandler uploads;
  private final Function<Exchange, Owner> owners;
  private final BiPredicate<Exchange, String> readable;

  /// @param readable returns whether a tenant may read a path
  ContentCommands(
      Forwarder forwarder,
      UploadHandler uploads,
      Function<Exchange, Owner> owners,
      BiPredicate<Exchange, String> readable) {
    this.readable = readable;
    this.forwarder = forwarder;
    this.uploads = uploads;
    this.owners = owners;
  }

  /// Forwards all options except those for pinning, so the CID is the one that the daemon would
  /// return to the client directly.
  void add(Exchange exchange) {
    Query query = exchange.query();
    if (query.first("to-files") != null && isLimited(exchange)) {
      // Garbage collection keeps the files of MFS, and no quota counts them.
      throw notAllowed(exchange, "add --to-files");
    }
    if (Arguments.flag(query, false, "only-hash", "n")) {
      forwarder.pass(exchange);
    } else {
      store(exchange, Format.FILES, Arguments.flag(query, true, "pin"));
    }
  }

  void putBlock(Exchange exchange) {
    store(exchange, Format.BLOCKS, Arguments.flag(exchange.query(), false, "pin"));
  }

  void putNode(Exchange exchange) {
    store(exchange, Format.NODES, Arguments.flag(exchange.query(), false, "pin"));
  }

  void importCar(Exchange exchange) {
    store(exchange, Format.CARS, Arguments.flag(exchange.query(), true, "pin-roots"));
  }

  private void store(Exchange exchange, Format format, boolean pinned) {
    if (!pinned && !isLimited(exchange)) {
      uploads.checkClass(owners.apply(exchange), exchange.query());
      // Without a pin, the daemon neither takes its pin lock nor fetches.
      forwarder.pass(exchange);
      return;
    }
    Query query = exchange.query();
    // The server must be able to read the response to learn what the daemon has stored.
    if (!Arguments.text(query, "json", "encoding", "enc").equals("json")) {
      throw Arguments.invalid("commands that pin support only the encoding \"json\"");
    }
    UploadCommand command =
        new UploadCommand(
            format,
            Arguments.without(
                query,
                "pin",
                "pin-roots",
                "pin-name",
                "only-hash",
                "n",
                "silent",
                "class",
                "tier",
                "timeout"),
            pinned,
            Arguments.flag(query, false, "wrap-with-directory", "w"));
    boolean silent = format == Format.FILES && Arguments.flag(query, false, "silent");
    Handler upload =
        _ ->
            uploads.proxied(
                exchange,
                () -> owners.apply(exchange),
                command,
                query.first("pin-name", ""),
                silent);
    // Like `POST /add`, a pinned `add` needs no credentials for the daemon.
    Handler checked =
        format == Format.FILES && pinned ? forwarder.guarded(upload) : forwarder.authorized(upload);
    checked.handle(exchange);
  }

  /// Forwards a command that the proxy does not handle itself.
  void other(Exchange exchange) {
    if (!isLimited(exchange)) {
      if (exchange.rawPath().equals("/api/v0/files/write")) {
        uploads.checkClass(owners.apply(exchange), exchange.query());
      }
      forwarder.pass(exchange);
      return;
    }
    if (!READING.matcher(exchange.rawPath()).matches()
        || (exchange.principal().confined() && !readsOwnPins(exchange))) {
      throw notAllowed(exchange, exchange.rawPath());
    }
    try (ProxiedDaemon.Answer answer =
        forwarder.call(
            exchange, "offline=true&" + Arguments.without(exchange.query(), "offline"))) {
      exchange.pass(answer);
    }
  }

  /// The daemon would read further arguments from a body.
  private boolean readsOwnPins(Exchange exchange) {
    return !exchange.hasBody()
        && exchange.query().all("arg").stream().allMatch(path -> readable.test(exchange, path));
  }

  private boolean isLimited(Exchange exchange) {
    return exchange.principal().confined() || uploads.isLimited(owners.apply(exchange));
  }

  private static RuntimeException notAllowed(Exchange exchange, String command) {
    if (exchange.principal().confined()) {
      return Failure.of(
              403,
              ErrorCodes.COMMAND_NOT_ALLOWED,
              "A user who is not in cluster.operators can use the proxy only to add and pin"
                  + " content, and to read its own pins.")
          .with("command", command)
          .raise();
    }
    return Failure.of(
            403,
            ErrorCodes.COMMAND_NOT_ALLOWED,
            "An owner with a byte quota can use the proxy only to add, pin and read content.")
        .with("command", command)
        .raise();
  }
}
