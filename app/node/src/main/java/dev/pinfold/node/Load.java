package dev.pinfold.node;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.load.LoadOptions;
import dev.pinfold.documents.Loader;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.documents.PinLoad;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.rules.LoadRules;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.Services;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Bulk-loads pin lists into a new embedded store or an empty keyspace, while no server runs on it.
public final class Load {

  private static final Clock CLOCK = Clock.systemUTC();

  private Load() {}

  /// The load of either store.
  public interface Target {

    /// See [BulkLoad#isReading].
    boolean isReading();

    /// See [BulkLoad#position].
    @Nullable String position();

    /// See [BulkLoad#mark].
    void mark(String position);

    /// Writes the store, or the files that the operator must import.
    ///
    /// @param progress may throw to cancel
    BulkLoad.Status finish(Consumer<BulkLoad.Status> progress);
  }

  /// Supplies the pins to load.
  @FunctionalInterface
  public interface Feeding {
    /// Applies the pins through `services` and finishes the load.
    void run(Services services, Target load) throws IOException;
  }

  /// Starts or resumes a bulk load.
  ///
  /// @param source identifies the input, see [Loader#open]
  /// @param pinned whether to assume that each pin's peers already have the content
  /// @param sstables for the CQL store: where to write SSTables, or null to send the rows
  /// @param share for the CQL store: the pins that this machine loads
  /// @throws ProblemException `store_not_embedded`, `target_not_empty`, or any problem of the store
  public static void run(
      NodeConfig config,
      String source,
      boolean pinned,
      LoadOptions.@Nullable SsTables sstables,
      Share share,
      Feeding feeding)
      throws IOException {
    if (config.store() == StoreKind.REPLICATED) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.STORE_NOT_EMBEDDED,
                  "bulk loading requires the embedded or the CQL store; use `pinfold import`, or"
                      + " load an embedded store and then convert it to a cluster")
              .with("store", config.store().word()));
    }
    if (config.store() == StoreKind.CQL) {
      cql(config, source, pinned, sstables, share, feeding);
    } else {
      embedded(config, source, pinned, feeding);
    }
  }

  private static void embedded(NodeConfig config, String source, boolean pinned, Feeding feeding)
      throws IOException {
    try (Closeable _ = Restore.mount(config);
        Loader loader = Loader.open(config.databaseDirectory(), config.database(), source)) {
      PinLoad load = new PinLoad(loader, new PinRules(config.retry()), CLOCK, pinned);
      feeding.run(
          services(config, load.store(), new DocumentRegistry(loader.database())),
          new Embedded(load));
    }
  }

  private static void cql(
      NodeConfig config,
      String source,
      boolean pinned,
      LoadOptions.@Nullable SsTables sstables,
      Share share,
      Feeding feeding)
      throws IOException {
    try (Backends backends = new Backends(config, new NodeMetrics(), CLOCK)) {
      Backend backend = backends.cqlToLoad(source, sstables, share, false);
      try (BulkLoad load = backend.pins().bulkLoad()) {
        if (load == null) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.CONFLICT,
                      ErrorCodes.TARGET_NOT_EMPTY,
                      "the keyspace already contains pins, or recently removed ones")
                  .with("keyspace", config.cql().session().keyspace()));
        }
        LoadRules rules = new LoadRules(new PinRules(config.retry()), pinned);
        PinStore store = new LoadingPinStore(backend.pins(), load, share, rules, CLOCK);
        feeding.run(services(config, store, backend.registry()), new Stepwise(load));
      }
    }
  }

  private static Services services(NodeConfig config, PinStore store, Registry registry) {
    Services services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            config.service(),
            config.admin().eventsKept(),
            CLOCK,
            new SecureRandom());
    Parts.restrict(config, services);
    services.peers().defineClasses(config.allocation().classes());
    services.reconciler().triggers().markRules();
    return services;
  }

  private record Embedded(PinLoad load) implements Target {
    private static final String UNIT = "records sorted";

    @Override
    public boolean isReading() {
      return true;
    }

    @Override
    public @Nullable String position() {
      return load.position();
    }

    @Override
    public void mark(String position) {
      load.mark(position);
    }

    @Override
    public BulkLoad.Status finish(Consumer<BulkLoad.Status> progress) {
      long pins =
          load.finish(done -> progress.accept(new BulkLoad.Status(UNIT, done, 0, 0, false, false)));
      return new BulkLoad.Status(UNIT, 0, 0, pins, true, true);
    }
  }

  private record Stepwise(BulkLoad load) implements Target {
    @Override
    public boolean isReading() {
      return load.isReading();
    }

    @Override
    public @Nullable String position() {
      return load.position();
    }

    @Override
    public void mark(String position) {
      load.mark(position);
    }

    @Override
    public BulkLoad.Status finish(Consumer<BulkLoad.Status> progress) {
      while (load.step()) {
        progress.accept(load.status());
      }
      return load.status();
    }
  }
}
