package dev.pinfold.http.admin;

import dev.pinfold.http.ItemSink;
import dev.pinfold.http.exchange.ClusterLine;
import dev.pinfold.http.exchange.PinLists;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// What `POST /v1/import` does, for a process that has the store itself.
///
/// @param nameFrom column of a table that has the names; null for the one that is called so
public record LocalImport(
    Services services, Owner owner, ClusterLine.Overrides overrides, @Nullable String nameFrom) {

  /// Imports a list of pins.
  ///
  /// @param skip number of lines to leave out
  /// @param permission is asked before each batch, and throws to end the import there
  /// @param answer receives the lines that the route answers with
  public void run(InputStream in, long skip, Runnable permission, ItemSink answer) {
    new Importing(
            new ImportStep(services.pins(), () -> owner, false, services.clock()),
            skip,
            answer,
            (kind, details) -> services.audit().add(kind, "command", "load", owner.name(), details),
            permission)
        .run(new PinLists(in, new ClusterLine(overrides, services.clock()), nameFrom));
  }
}
