package dev.pinfold.http.admin;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells of the volumes.
record VolumesResource(Supplier<@Nullable Volumes> volumes) {

  void status(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(require(volumes.get())::status));
  }

  /// Returns what only a server on ZFS has.
  static <T> T require(@Nullable T part) {
    if (part == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              "no_volume",
              "the server's database lies in a plain directory; set volumes.file and volumes.shard"
                  + " for one on ZFS"));
    }
    return part;
  }
}
