package dev.pinfold.http.admin;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the status of the ZFS volumes.
record VolumesResource(Supplier<@Nullable Volumes> volumes) {

  void status(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(require(volumes.get())::status));
  }

  /// Returns a component that exists only with ZFS, or fails with `no_volume`.
  static <T> T require(@Nullable T part) {
    if (part == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              "no_volume",
              "ZFS is not configured for this server; set volumes.file and volumes.shard"));
    }
    return part;
  }
}
