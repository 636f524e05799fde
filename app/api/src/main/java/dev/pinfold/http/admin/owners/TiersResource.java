package dev.pinfold.http.admin.owners;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.tiers.TierSpace;
import java.util.List;

/// Lists the tiers with their peers and stored bytes.
public record TiersResource(Peers peers) {

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    List<TierSpace> tiers = TierSpace.list(peers.candidates(), peers::space);
    exchange.json(
        json -> {
          json.beginObject().beginArray("tiers");
          for (TierSpace each : tiers) {
            json.beginObject()
                .text("name", each.tier() == null ? null : each.tier().word())
                .texts("peers", each.peers())
                .number("eligible_peers", each.eligible())
                .number("pinned_bytes", each.pinnedBytes())
                .number("pending_bytes", each.pendingBytes())
                .number("free_bytes", each.freeBytes())
                .endObject();
          }
          json.endArray().endObject();
        });
  }
}
