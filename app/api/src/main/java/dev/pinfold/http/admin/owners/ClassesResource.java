package dev.pinfold.http.admin.owners;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Lists the configured storage classes with their peers.
public record ClassesResource(Services services) {

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    Candidates candidates = services.peers().candidates();
    Topology topology = candidates.confirmations().topology();
    ServiceSettings defaults = services.settings();
    exchange.json(
        json -> {
          json.beginObject().beginArray("classes");
          for (Map.Entry<String, StorageClass> entry :
              new TreeMap<>(topology.classes()).entrySet()) {
            StorageClass each = entry.getValue();
            boolean own = each.replicationMin() != 0;
            json.beginObject()
                .text("name", entry.getKey())
                .texts("tags", each.tags())
                .number("replication_min", own ? each.replicationMin() : defaults.replicationMin())
                .number("replication_max", own ? each.replicationMax() : defaults.replicationMax())
                .texts(
                    "allocate_by",
                    Objects.requireNonNullElse(each.allocateBy(), defaults.allocateBy()))
                .texts("peers", topology.pool(entry.getKey()).members())
                .number("eligible_peers", candidates.eligible(entry.getKey()).size())
                .endObject();
          }
          json.endArray().endObject();
        });
  }
}
