package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.cluster.ClusterJson;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinsetEntry;

/// The whole pinset as a stream, as IPFS Cluster exports it, without unpinned content.
final class ExportResource {

  private static final int AT_ONCE_MAX = 4;

  private final PinStore store;
  private final PinStreams streams;

  ExportResource(PinStore store) {
    this.store = store;
    this.streams = new PinStreams(store, AT_ONCE_MAX);
  }

  void export(Exchange exchange) {
    Parameters.of(exchange);
    // Pins that are being removed count, but have no line.
    exchange.setHeader("X-Pin-Count", Long.toString(store.pinCount()));
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> streams.writeEntries(exchange.principal().owner(), ExportResource::line, sink));
  }

  private static void line(PinsetEntry pin, JsonWriter to) {
    if (!pin.isReleased()) {
      ClusterJson.pin(pin, to);
    }
  }
}
