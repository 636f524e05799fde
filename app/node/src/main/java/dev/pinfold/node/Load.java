package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Loader;
import dev.pinfold.documents.storage.LoadDirectory;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.documents.PinLoad;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.Services;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;

/// Makes the embedded store that a configuration names from lists of pins, before a server has run
/// on it.
public final class Load {

  private Load() {}

  /// Gives the pins.
  @FunctionalInterface
  public interface Feeding {

    /// Applies them by the services, and finishes the load.
    void run(Services services, PinLoad load) throws IOException;
  }

  /// Keeps a server from making an empty store in the place of one that is being loaded.
  ///
  /// @throws ProblemException `load_unfinished`
  static void requireFinished(NodeConfig config) {
    Path work = LoadDirectory.of(config.databaseDirectory());
    if (Files.exists(work) && !Database.isIn(config.databaseDirectory())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              "load_unfinished",
              "\"pinfold load\" has not come to its end here: let it, give it again, or delete "
                  + work));
    }
  }

  /// Begins a load, or goes on with one.
  ///
  /// @param source names what is loaded, see [Loader#open]
  /// @param pinned whether the peers of a pin are taken to hold it already
  /// @throws ProblemException `store_not_embedded`, and what [Loader#open] throws
  public static void run(NodeConfig config, String source, boolean pinned, Feeding feeding)
      throws IOException {
    if (config.store() != StoreKind.EMBEDDED) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  "store_not_embedded",
                  "a load makes an embedded store: import into others, or make a cluster of this one afterwards")
              .with("store", config.store().word()));
    }
    Clock clock = Clock.systemUTC();
    try (Closeable _ = Restore.mount(config);
        Loader loader = Loader.open(config.databaseDirectory(), config.database(), source)) {
      PinLoad load = new PinLoad(loader, new PinRules(config.retry()), clock, pinned);
      Services services =
          Services.over(
              load.store(),
              new DocumentRegistry(loader.database()),
              ReadCache.NONE,
              config.service(),
              config.admin().eventsKept(),
              clock,
              new SecureRandom());
      services.sweeps().markRules();
      feeding.run(services, load);
    }
  }
}
