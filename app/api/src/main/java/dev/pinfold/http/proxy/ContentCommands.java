package dev.pinfold.http.proxy;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.Query;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.ImportedRoot;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.proxy.ProxiedDaemon.Answer;
import dev.pinfold.http.transport.PassedAnswer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.service.Owner;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles `ipfs add`, `block put`, `dag put` and `dag import`. The daemon stores the content. If
/// the client asks for a pin, it becomes a pin of the cluster.
final class ContentCommands {

  private static final String JSON = "application/json";

  /// Larger than any response line of these commands.
  private static final int LINE_BYTES_MAX = 64 << 10;

  /// The largest block that Bitswap transfers.
  private static final int BLOCK_BYTES_MAX = 2 << 20;

  private final Forwarder forwarder;
  private final UploadHandler uploads;
  private final Function<Exchange, Owner> owners;

  ContentCommands(Forwarder forwarder, UploadHandler uploads, Function<Exchange, Owner> owners) {
    this.forwarder = forwarder;
    this.uploads = uploads;
    this.owners = owners;
  }

  /// Forwards all options except those for pinning, so the CID is the one that the daemon would
  /// return to the client directly.
  void add(Exchange exchange) {
    Query query = exchange.query();
    boolean pinned =
        Arguments.flag(query, true, "pin") && !Arguments.flag(query, false, "only-hash", "n");
    Handler handler = pinned ? forwarder.guarded(this::addPinned) : forwarder::pass;
    handler.handle(exchange);
  }

  private void addPinned(Exchange exchange) {
    Query query = exchange.query();
    checkEncoding(query);
    uploads.addProxied(
        exchange,
        () -> owners.apply(exchange),
        new UploadHandler.ProxiedAdd(
            Arguments.without(query, "pin", "pin-name", "silent"),
            Arguments.flag(query, false, "wrap-with-directory", "w"),
            Arguments.flag(query, false, "silent"),
            query.first("cid-base") != null || query.first("upgrade-cidv0-in-output") != null),
        new PinSpec.Builder().name(query.first("pin-name", "")).build());
  }

  /// The server must be able to read the response to learn what the daemon has pinned.
  private static void checkEncoding(Query query) {
    if (!Arguments.text(query, "json", "encoding", "enc").equals("json")) {
      throw Arguments.invalid("commands that pin support only the encoding \"json\"");
    }
  }

  /// Reports the CID that a response line shows as pinned, if there is one.
  @FunctionalInterface
  private interface RootReader {
    void read(byte[] line, Consumer<Cid> roots);
  }

  /// Kubo pins an oversized block before it rejects it, and then never reports its CID. So the
  /// proxy turns that check off and applies it itself.
  void putBlock(Exchange exchange) {
    Query query = exchange.query();
    boolean anySize = Arguments.flag(query, false, "allow-big-block");
    put(
        exchange,
        Arguments.flag(query, false, "pin"),
        Arguments.without(query, "allow-big-block") + "&allow-big-block=true",
        (line, roots) -> {
          JsonValue.JsonObject block = Json.parse(line).asObject();
          roots.accept(Cid.parse(block.required("Key").asText()));
          if (!anySize && block.required("Size").asLong() > BLOCK_BYTES_MAX) {
            throw failed(
                "produced block is over 2MiB: other peers cannot fetch it; pass --allow-big-block"
                    + " to store it anyway");
          }
        });
  }

  void putNode(Exchange exchange) {
    put(
        exchange,
        Arguments.flag(exchange.query(), false, "pin"),
        exchange.rawQuery(),
        (line, roots) -> {
          JsonValue link = Json.parse(line).asObject().required("Cid");
          roots.accept(Cid.parse(link.asObject().required("/").asText()));
        });
  }

  void importCar(Exchange exchange) {
    put(
        exchange,
        Arguments.flag(exchange.query(), true, "pin-roots"),
        exchange.rawQuery(),
        (line, roots) -> {
          ImportedRoot root = ImportedRoot.read(line);
          if (root != null && root.error().isEmpty()) {
            roots.accept(root.cid());
          }
        });
  }

  /// Forwards the request, and requests a pin for each root that the daemon has pinned.
  private void put(Exchange exchange, boolean pinning, @Nullable String query, RootReader reader) {
    if (!pinning) {
      forwarder.pass(exchange);
      return;
    }
    checkEncoding(exchange.query());
    try (Answer answer = forwarder.call(exchange, query)) {
      if (answer.status() != 200) {
        exchange.pass(answer);
        return;
      }
      answer.headers().stream()
          .filter(Forwarder::isEndToEnd)
          .forEach(header -> exchange.addHeader(header.name(), header.value()));
      exchange.stream(JSON, WhenEmpty.EMPTY_BODY, sink -> relay(exchange, answer, reader, sink));
    }
  }

  /// Holds back the last line until the pins are requested, so that a client that reads a single
  /// line still sees a rejection.
  private void relay(Exchange exchange, Answer answer, RootReader reader, ItemSink sink) {
    List<byte[]> heldBack = new ArrayList<>(1);
    uploads.pinStored(
        () -> owners.apply(exchange),
        roots ->
            forEachLine(
                answer,
                line -> {
                  reader.read(line, roots);
                  heldBack.forEach(sink::item);
                  heldBack.clear();
                  heldBack.add(line);
                }));
    heldBack.forEach(sink::item);
  }

  private static void forEachLine(PassedAnswer answer, ItemSink lines) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte[] part = new byte[8 << 10];
    for (int length = answer.read(part); length >= 0; length = answer.read(part)) {
      int start = 0;
      for (int i = 0; i < length; i++) {
        if (part[i] == '\n') {
          line.write(part, start, i + 1 - start);
          start = i + 1;
          lines.item(line.toByteArray());
          line.reset();
        }
      }
      line.write(part, start, length - start);
      if (line.size() > LINE_BYTES_MAX) {
        throw failed("a line in the IPFS daemon's response is too long");
      }
    }
    if (line.size() > 0) {
      lines.item(line.toByteArray());
    }
    if (!answer.streamError().isEmpty()) {
      throw failed(answer.streamError());
    }
  }

  private static RuntimeException failed(String said) {
    return Failure.of(500, ErrorCodes.DAEMON_FAILED, said).raise();
  }
}
