package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.ItemSink;
import dev.pinfold.http.cluster.Collecting.Freed;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.service.GarbageCollections.Outcome;

/// Streams garbage collection results in IPFS Cluster's format: one object, written peer by peer.
final class CollectedPeers implements Collecting.Listener {

  private static final String HEAD = "{\"peer_map\":{";

  private final ItemSink sink;

  /// The text that precedes the next peer.
  private String before = HEAD;

  CollectedPeers(ItemSink sink) {
    this.sink = sink;
  }

  @Override
  public void ended(Freed freed) {
    // Peer IDs never need escaping.
    write(before + '"' + freed.peer() + "\":");
    before = ",";
    sink.item(Json.document(json -> print(freed, json)));
  }

  private static void print(Freed freed, JsonWriter json) {
    Outcome outcome = freed.outcome();
    json.beginObject().text("peer", freed.peer()).text("peername", freed.name()).beginArray("keys");
    outcome.freed().forEach(cid -> json.beginObject().text("key", cid).endObject());
    json.endArray();
    if (outcome.removed() > outcome.freed().size()) {
      json.number("removed", outcome.removed());
    }
    if (!outcome.error().isEmpty()) {
      json.text("error", outcome.error());
    }
    json.endObject();
  }

  /// Writes whitespace as a keep-alive, which also detects a disconnected client.
  @Override
  public void waiting() {
    if (before.equals(HEAD)) {
      write(HEAD);
      before = "";
    }
    write("\n");
  }

  void end() {
    write((before.equals(HEAD) ? HEAD : "") + "}}\n");
  }

  private void write(String text) {
    sink.item(text.getBytes(UTF_8));
  }
}
