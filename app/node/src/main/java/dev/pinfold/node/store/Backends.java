package dev.pinfold.node.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.pins.load.LoadOptions;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.schema.Wanted;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Health;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.LoadDirectory;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.CqlStoreConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.rules.PinRules;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens each pin store at most once, by name, and closes all stores that it opened. Thread-safe.
public final class Backends implements Mover.Opener, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Backends.class);

  private static final Health NO_HEALTH = new Health(List.of(), 0, 0, 0, false, 0);

  private final NodeConfig config;
  private final NodeMetrics metrics;
  private final Clock clock;
  private final @Nullable Database replicated;
  private final Map<StoreKind, Backend> opened = new EnumMap<>(StoreKind.class);
  private final Closing closing = new Closing();

  private volatile @Nullable Database database;
  private volatile @Nullable CqlPinStore cluster;

  // Metrics must exist before the CQL session does, so the session's health is attached later.
  private volatile Supplier<Health> health = () -> NO_HEALTH;

  /// Opens the database in the data directory when a store needs it.
  public Backends(NodeConfig config, NodeMetrics metrics, Clock clock) {
    this(config, metrics, clock, null);
  }

  /// @param replicated the replicated database, which the caller closes; null to open the database
  ///   in the data directory
  public Backends(
      NodeConfig config, NodeMetrics metrics, Clock clock, @Nullable Database replicated) {
    this.replicated = replicated;
    this.config = config;
    this.metrics = metrics;
    this.clock = clock;
  }

  /// Prevents a server from creating an empty store while a bulk load is unfinished.
  ///
  /// @throws ProblemException `load_unfinished`
  public static void requireNoBulkLoad(NodeConfig config) {
    Path work = LoadDirectory.of(config.databaseDirectory());
    if (Files.exists(work) && !Database.isIn(config.databaseDirectory())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.LOAD_UNFINISHED,
              "\"pinfold load\" has not finished in this data directory: wait for it, run it"
                  + " again to resume, or delete "
                  + work));
    }
  }

  /// Opens the configured store.
  public Backend configured() {
    return open(config.store());
  }

  @Override
  public Backend open(String name) {
    if (config.store() == StoreKind.REPLICATED || name.equals(StoreKind.REPLICATED.word())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.STORE_REPLICATED,
              "cannot migrate pins to or from a replicated store; to convert between embedded"
                  + " and replicated, change the store and restart: see"
                  + " docs/operations/high-availability.md"));
    }
    return open(
        Arrays.stream(StoreKind.values())
            .filter(kind -> kind.word().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new ProblemException(
                    Problem.of(Problem.Kind.INVALID, ErrorCodes.UNKNOWN_STORE, "unknown store")
                        .with("store", name)
                        .with("allowed", words()))));
  }

  private static List<String> words() {
    return List.of(StoreKind.EMBEDDED.word(), StoreKind.CQL.word());
  }

  private synchronized Backend open(StoreKind kind) {
    Backend backend = opened.get(kind);
    if (backend == null) {
      backend =
          switch (kind) {
            case EMBEDDED, REPLICATED -> embedded(replicated == null ? openDatabase() : replicated);
            case CQL ->
                cql(
                    kind == config.store()
                        ? null
                        : loadOptions("migration", null, Share.WHOLE, false));
          };
      opened.put(kind, backend);
    }
    return backend;
  }

  /// Returns the database in the data directory, or null if no store uses it.
  public @Nullable Database database() {
    return database;
  }

  /// Returns the CQL store, or null if it is not open.
  public @Nullable CqlPinStore cqlStore() {
    return cluster;
  }

  /// Returns the hot slot ranges, which are empty unless the CQL store is open.
  public HotRanges hotRanges() {
    return new HotRanges(() -> {
      CqlPinStore opened = cluster;
      return opened == null ? List.of() : opened.statistics().hot();
    });
  }

  private Database openDatabase() {
    BackupConfig backup = config.backup();
    Database opened =
        Database.open(
            config.databaseDirectory(),
            config.database(),
            backup == null ? 0 : backup.journalBytes());
    closing.add("database", opened::close);
    return opened;
  }

  private Backend embedded(Database opened) {
    database = opened;
    DocumentPinStore pins = new DocumentPinStore(opened, new PinRules(config.retry()), clock);
    closing.add("pin store tasks", pins::stopBackgroundWork);
    pins.startConversion();
    return new Backend(StoreKind.EMBEDDED.word(), pins, new DocumentRegistry(opened));
  }

  /// Opens the CQL store for [a bulk load][dev.pinfold.pins.MovablePinStore#bulkLoad].
  ///
  /// See [LoadOptions] for the parameters.
  public synchronized Backend cqlToLoad(
      String source, LoadOptions.@Nullable SsTables sstables, Share share, boolean repeatable) {
    return cql(loadOptions(source, sstables, share, repeatable));
  }

  private LoadOptions loadOptions(
      String source, LoadOptions.@Nullable SsTables sstables, Share share, boolean repeatable) {
    String name =
        "load-"
            + config.cql().session().keyspace()
            + (share.isWhole() ? "" : "-" + (share.index() + 1));
    return new LoadOptions(config.data().resolve(name), source, sstables, share, repeatable);
  }

  /// @param load null unless the store may be the target of a bulk load
  private Backend cql(@Nullable LoadOptions load) {
    CqlStoreConfig settings = config.cql();
    if (settings.development()) {
      new Schema(settings.session(), Backends::say)
          .apply(new Wanted(settings.replication(), true, false));
    }
    DriverCql cql = CqlSessions.open(settings.session(), metrics.cql(() -> health.get()));
    boolean open = false;
    try {
      health = cql::health;
      List<Checked> found = new ClusterChecks(cql, settings.acceptedRisks(), clock).run();
      found.forEach(Backends::say);
      ClusterChecks.require(found);
      PinRules rules = new PinRules(config.retry());
      CqlPinStore pins =
          load == null
              ? CqlPinStore.open(cql, rules, clock, name())
              : CqlPinStore.openToLoad(cql, rules, clock, name(), load);
      open = true;
      closing.add("pin store", pins::close);
      pins.keepDailyUsage(settings.dailyUsageKept());
      cluster = pins;
      return new Backend(StoreKind.CQL.word(), pins, pins.registry());
    } finally {
      if (!open) {
        cql.close();
      }
    }
  }

  /// Returns why the named store is unusable, or null if no failure is known. Does not block.
  @Nullable String failure(String name) {
    return name.equals(StoreKind.CQL.word()) ? clusterFailure() : failure(database);
  }

  /// Returns the failure that permanently stopped writes to the CQL store, or null if there was no
  /// such failure or the store is not open.
  @Nullable Problem loss() {
    CqlPinStore opened = cluster;
    return opened == null ? null : opened.failure();
  }

  private @Nullable String clusterFailure() {
    Problem loss = loss();
    return loss == null ? failure(health.get()) : "writes have stopped: " + loss.message();
  }

  private static @Nullable String failure(@Nullable Database database) {
    Problem failure = database == null ? null : database.failure();
    return failure == null ? null : "writes have stopped: " + failure.message();
  }

  @Override
  public synchronized void close() {
    opened.clear();
    database = null;
    cluster = null;
    closing.run();
  }

  private static @Nullable String failure(Health health) {
    return health.breakerOpen()
        ? "the CQL database is not responding (circuit breaker open)"
        : null;
  }

  private static void say(String progress) {
    LOG.atInfo().addKeyValue("step", progress).log("preparing the keyspace");
  }

  private static void say(Checked checked) {
    if (checked.verdict() == Checked.Verdict.WARNING) {
      LOG.atWarn()
          .addKeyValue("subject", checked.subject())
          .addKeyValue("found", checked.found())
          .addKeyValue("advice", checked.advice())
          .log("CQL database check raised a warning");
    }
  }

  /// Returns the name that identifies this node among those that share a CQL database.
  public static String name() {
    return host() + "/" + ProcessHandle.current().pid();
  }

  /// The name of this machine.
  public static String host() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      return "localhost";
    }
  }
}
