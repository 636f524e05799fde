package dev.pinfold.http.admin;

import dev.pinfold.http.json.JsonWriter;

/// The last measured state of the server's ZFS volumes.
public interface Volumes {

  /// Writes pools, datasets and replicas, without blocking.
  void status(JsonWriter json);
}
