package dev.pinfold.http.admin.transfer;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.cluster.ClusterJson;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinsetEntry;

/// Streams the whole pinset in IPFS Cluster's export format, without pins that are being removed.
public final class ExportResource {

  private static final int AT_ONCE_MAX = 4;

  private final PinStore store;
  private final PinStreams streams;

  public ExportResource(PinStore store) {
    this.store = store;
    this.streams = new PinStreams(store, AT_ONCE_MAX);
  }

  public void export(Exchange exchange) {
    Parameters.of(exchange);
    // The count includes pins that are being removed, although they are not exported.
    exchange.setHeader("X-Pin-Count", Long.toString(store.pinCount()));
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> streams.writeEntries(exchange.principal().owner(), ExportResource::line, sink));
  }

  private static void line(PinsetEntry pin, JsonWriter to) {
    if (!pin.isReleased()) {
      ClusterJson.exported(pin, to);
    }
  }
}
