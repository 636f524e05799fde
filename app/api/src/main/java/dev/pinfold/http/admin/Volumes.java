package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonWriter;
import java.util.function.BiConsumer;

/// The volumes below the server's database, as they were last measured. Nothing here blocks.
public interface Volumes {

  /// Writes pools, datasets and replicas.
  void status(JsonWriter json);

  /// Hands over the rule and the subject of each alert that is firing.
  void alerts(BiConsumer<String, String> each);
}
