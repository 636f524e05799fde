package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Loader;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.documents.PinLoad;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.Services;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;

/// Bulk-loads pin lists into a new embedded store, before a server first runs on it.
public final class Load {

  private Load() {}

  /// Supplies the pins to load.
  @FunctionalInterface
  public interface Feeding {

    /// Applies the pins through `services` and finishes the load.
    void run(Services services, PinLoad load) throws IOException;
  }

  /// Starts or resumes a bulk load.
  /// @param source identifies the input, see [Loader#open]
  /// @param pinned whether to assume that each pin's peers already have the content
  /// @throws ProblemException `store_not_embedded`, or any problem of [Loader#open]
  public static void run(NodeConfig config, String source, boolean pinned, Feeding feeding)
      throws IOException {
    if (config.store() != StoreKind.EMBEDDED) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  "store_not_embedded",
                  "bulk loading requires the embedded store; use `pinfold import` for other"
                      + " stores, or load an embedded store and then convert it to a cluster")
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
      Parts.restrict(config, services);
      services.sweeps().markRules();
      feeding.run(services, load);
    }
  }
}
