package dev.pinfold.node.volume;

import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.Volumes;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.alert.Alert.Phase;
import dev.pinfold.volumes.watch.measure.Measurement;
import java.util.List;

/// Adapts [VolumeWork] to the admin API's [Volumes] interface.
public record VolumesPort(VolumeWork work) implements Volumes {

  @Override
  public void status(JsonWriter json) {
    json.beginObject();
    Watcher.Found found = work.watched();
    if (found != null) {
      Measurement measured = found.measurement();
      json.text("measured", Rfc3339.format(measured.at())).beginArray("pools");
      measured
          .pools()
          .forEach(
              (name, pool) -> {
                json.beginObject().text("name", name).text("health", pool.status().health());
                if (pool.space() != null) {
                  json.number("used_bytes", pool.space().used())
                      .number("free_bytes", pool.space().available());
                }
                json.endObject();
              });
      json.endArray().beginArray("datasets");
      measured
          .datasets()
          .forEach(
              (name, dataset) ->
                  json.beginObject()
                      .text("name", name.toString())
                      .number("used_bytes", dataset.used())
                      .number("free_bytes", dataset.available())
                      .endObject());
      json.endArray();
    }
    json.beginArray("replicas");
    for (ReplicaStatus replica : work.replicas()) {
      json.beginObject()
          .text("name", replica.replica())
          .text("as_of", replica.asOf() == null ? null : Rfc3339.format(replica.asOf()))
          .text("failure", replica.problem() == null ? null : replica.problem().message())
          .endObject();
    }
    json.endArray().endObject();
  }

  /// Returns the firing alerts.
  public List<Alert> alerts() {
    Watcher.Found found = work.watched();
    return found == null
        ? List.of()
        : found.alerts().stream()
            .filter(alert -> alert.phase() == Phase.FIRING)
            .map(alert -> new Alert("volumes", alert.rule(), alert.subject(), ""))
            .toList();
  }
}
