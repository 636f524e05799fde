package dev.pinfold.http.admin.transfer;

import dev.pinfold.http.ItemSink;
import dev.pinfold.http.exchange.ClusterLine;
import dev.pinfold.http.exchange.PinLists;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Runs the import of `POST /v1/import` directly on a local store.
/// @param nameFrom the table column with the pin names; null to detect it from the header
public record LocalImport(
    Services services, Owner owner, ClusterLine.Overrides overrides, @Nullable String nameFrom) {

  /// Imports a list of pins.
  /// @param skip the number of lines to skip
  /// @param permission runs before each batch and throws to stop the import
  /// @param answer receives the lines that the route would send
  public void run(InputStream in, long skip, Runnable permission, ItemSink answer) {
    new ImportRun(
            new ImportStep(
                services.pins(), services.store(), services.registry(), () -> owner, false),
            skip,
            answer,
            (kind, details) -> services.audit().add(kind, "command", "load", owner.name(), details),
            permission,
            ImportRun.Memory.UNLIMITED)
        .run(new PinLists(in, new ClusterLine(overrides, services.clock()), nameFrom));
  }
}
