package dev.pinfold.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonNumber;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.http.json.JsonValue.JsonText;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.proxy.ProxiedDaemon.Answer;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Handles `ipfs repo stat` and `ipfs repo gc` across all peers.
final class RepoCommands {

  private static final String JSON = "application/json";
  private static final int ANSWER_BYTES_MAX = 64 << 10;

  private final Forwarder forwarder;
  private final Peers peers;
  private final Collecting collecting;

  RepoCommands(Forwarder forwarder, Peers peers, Collecting collecting) {
    this.forwarder = forwarder;
    this.peers = peers;
    this.collecting = collecting;
  }

  // ---- stat

  /// Returns the daemon's response with its sizes replaced by the totals of all peers.
  void stat(Exchange exchange) {
    try (Answer answer = forwarder.call(exchange)) {
      if (answer.status() != 200) {
        exchange.pass(answer);
        return;
      }
      JsonObject own = Json.parse(body(answer)).asObject();
      answer.headers().stream()
          .filter(Forwarder::isEndToEnd)
          .forEach(header -> exchange.addHeader(header.name(), header.value()));
      exchange.json(Json.document(json -> print(own, json)));
    }
  }

  private static byte[] body(Answer answer) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] part = new byte[8 << 10];
    for (int length = answer.read(part); length >= 0; length = answer.read(part)) {
      body.write(part, 0, length);
      if (body.size() > ANSWER_BYTES_MAX) {
        throw Failure.of(500, ErrorCodes.DAEMON_FAILED, "the IPFS daemon's response is too long")
            .raise();
      }
    }
    return body.toByteArray();
  }

  private void print(JsonObject own, JsonWriter json) {
    List<Peer> told =
        peers.all().stream()
            .filter(peer -> peers.isAlive(peer) && peer.repoBytes() >= 0 && peer.freeBytes() >= 0)
            .toList();
    json.beginObject();
    own.members()
        .forEach(
            (name, value) -> {
              json.name(name);
              if (!told.isEmpty() && name.equals("RepoSize")) {
                json.number(sum(told, Peer::repoBytes));
              } else if (!told.isEmpty() && name.equals("StorageMax")) {
                json.number(sum(told, this::storageMax));
              } else {
                json.value(value instanceof JsonNumber number ? number.number() : text(value));
              }
            });
    json.endObject();
  }

  private long storageMax(Peer peer) {
    PeerSpace.Disk disk = peers.space(peer.id()).disk();
    return disk == null ? add(peer.repoBytes(), peer.freeBytes()) : disk.storageMax();
  }

  private static @Nullable String text(JsonValue value) {
    return value instanceof JsonText text ? text.text() : null;
  }

  private static long sum(List<Peer> peers, ToLongFunction<Peer> bytes) {
    return peers.stream().mapToLong(bytes).reduce(0, RepoCommands::add);
  }

  /// Saturates on overflow, because a daemon without a limit reports the largest value.
  private static long add(long one, long other) {
    long sum = one + other;
    return sum < 0 ? Long.MAX_VALUE : sum;
  }

  // ---- gc

  /// Streams a line for each removed block. Errors are reported at the end, and also as lines with
  /// `stream-errors`.
  void collect(Exchange exchange) {
    boolean quiet = Arguments.flag(exchange.query(), false, "silent");
    boolean errors = Arguments.flag(exchange.query(), false, "stream-errors");
    exchange.stream(
        JSON,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          Lines lines = new Lines(sink, quiet, errors);
          collecting.everywhere(lines);
          lines.end();
        });
  }

  /// Writes the response of `repo gc`.
  private static final class Lines implements Collecting.Listener {

    private final ItemSink sink;
    private final boolean quiet;
    private final boolean errors;
    private final List<String> failed = new ArrayList<>();

    Lines(ItemSink sink, boolean quiet, boolean errors) {
      this.sink = sink;
      this.quiet = quiet;
      this.errors = errors;
    }

    @Override
    public void ended(Collecting.Freed freed) {
      if (!quiet) {
        for (String cid : freed.outcome().freed()) {
          sink.item(
              Json.document(
                  json ->
                      json.beginObject()
                          .beginObject("Key")
                          .text("/", cid)
                          .endObject()
                          .endObject()));
        }
      }
      String error = freed.outcome().error();
      if (!error.isEmpty()) {
        String name = freed.name().isEmpty() ? freed.peer() : freed.name();
        failed.add(name + ": " + error);
        if (errors) {
          sink.item(
              Json.document(
                  json -> json.beginObject().text("Error", failed.getLast()).endObject()));
        }
      }
    }

    /// Sends an empty line as a keep-alive. Clients skip it.
    @Override
    public void waiting() {
      sink.item("\n".getBytes(UTF_8));
    }

    void end() {
      if (!failed.isEmpty()) {
        throw Failure.of(
                500,
                ErrorCodes.COLLECTION_FAILED,
                errors ? "encountered errors during gc run" : String.join("; ", failed))
            .raise();
      }
    }
  }
}
