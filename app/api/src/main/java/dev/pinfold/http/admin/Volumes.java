package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonWriter;
import java.util.function.BiConsumer;

/// The last measured state of the server's ZFS volumes. No method blocks.
public interface Volumes {

  /// Writes pools, datasets and replicas.
  void status(JsonWriter json);

  /// Passes the rule and subject of each firing alert to `each`.
  void alerts(BiConsumer<String, String> each);
}
