package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.HomeRegions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.documents.WriteBatch;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Presents the documents of all shards as one database.
///
/// Safe for use by many threads.
public final class ShardedDatabase extends Database implements HomeRegions, ShardIsolation {
  /// The name prefix of the cluster's own collections, which are neither listed nor backed up.
  public static final String INTERNAL = "$cluster.";

  /// The empty collection that marks isolation as enabled. It reaches all nodes with the map.
  static final String ISOLATION = INTERNAL + "isolation";

  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  private final Router router;
  private final Catalog catalog;
  private final Runnable close;

  /// @param close runs when the database is closed
  public ShardedDatabase(Router router, Runnable close) {
    this(new Catalog(router, false), close);
  }

  ShardedDatabase(Catalog catalog, Runnable close) {
    super(Durability.SYNCED);
    this.router = catalog.router();
    this.catalog = catalog;
    this.close = close;
  }

  @Override
  protected Engine engine() {
    throw new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            ErrorCodes.NOT_ON_SHARDS,
            "not supported on a sharded cluster: shards share no files, locks or commit numbers"));
  }

  @Override
  public boolean isSharded() {
    return true;
  }

  @Override
  public Collection collection(String name) {
    return new ShardedCollection(catalog, name);
  }

  @Override
  public List<String> collections() {
    catalog.requireWhole();
    router.amendWithRetry(null);
    return router.map().listings().stream()
        .map(CollectionInfo::name)
        .filter(name -> !isInternal(name))
        .sorted()
        .toList();
  }

  @Override
  public String homeTag(String key, String home) {
    return new Homes(router).tag(key, home);
  }

  @Override
  public @Nullable HomeLayout homeLayout() {
    return new Homes(router).layout();
  }

  @Override
  public void adoptHomes(HomeLayout layout) {
    new Homes(router).adopt(layout);
  }

  static boolean isInternal(String collection) {
    return collection.equals(RestoreMarker.COLLECTION) || collection.startsWith(INTERNAL);
  }

  @Override
  public ChangeReader changeReader() {
    return ShardedChangeReader.since(catalog, null);
  }

  @Override
  public ChangeReader changeReader(String position) {
    return new ShardedChangeReader(catalog, ChangePosition.parse(position));
  }

  @Override
  public ChangeReader changeReader(Instant since) {
    return ShardedChangeReader.since(catalog, since);
  }

  /// Returns the cluster's identity. A restore creates a new cluster, and each shard checks its own
  /// timeline when a position is resumed.
  @Override
  public String history() {
    return identity();
  }

  @Override
  public int collectionNumber(String name) {
    CollectionInfo listing = catalog.find(name);
    return listing == null ? -1 : listing.number();
  }

  @Override
  public long counter(String name) {
    try (ReadView view = queryView()) {
      return view.counter(name);
    }
  }

  @Override
  public ReadView readView() {
    return new ShardedView(router, catalog, true);
  }

  @Override
  public ReadView queryView() {
    return new ShardedView(router, catalog, false);
  }

  @Override
  public ReadView tagView(String tag, Runnable restarted) {
    return new ShardedView(catalog, tag, restarted);
  }

  @Override
  public Database withShortTimeout() {
    return new ShardedDatabase(
        new Catalog(new Router(router, SHORT_TIMEOUT), catalog.restores(), catalog.token()),
        () -> {});
  }

  @Override
  public boolean hasLeaderlessShard() {
    return router.hasLeaderlessShard();
  }

  @Override
  public void updateMirror(String collection, Supplier<String> version) {
    new Mirrors(catalog).update(collection, version);
  }

  @Override
  public Mirror readMirror(String collection, @Nullable String known) {
    return new Mirrors(catalog).read(collection, known);
  }

  @Override
  public boolean isIsolationEnabled() {
    catalog.requireWhole();
    return router.map().listing(ISOLATION) != null;
  }

  @Override
  public void enableIsolation(BooleanSupplier ready) {
    // The shards exist only once all initial nodes are in the map.
    router.retry(() -> router.route(0));
    if (!isIsolationEnabled() && ready.getAsBoolean()) {
      router.amendWithRetry(new Event.CreateCollection(ISOLATION));
    }
  }

  /// Returns the estimated active users of the shards in an overview, by shard id. Omits the shards
  /// whose leader does not respond.
  public Map<Integer, Long> activeUsers(Overview overview) {
    return new NodeSurvey(router).activeUsers(overview);
  }

  @Override
  public <T extends @Nullable Object> T transact(
      String label, Access access, Durability wanted, Function<DatabaseTransaction, T> body) {
    return ShardedTransaction.run(catalog, label, access.declared(), false, body);
  }

  @Override
  public void write(WriteBatch batch) {
    ShardedTransaction.run(
        catalog,
        "write",
        List.of(),
        false,
        transaction -> {
          transaction.writeAll(batch);
          return true;
        });
  }

  /// Returns null, because shard replicas repair themselves.
  @Override
  public @Nullable Problem failure() {
    return null;
  }

  /// Does nothing, because every commit is durable when it returns.
  @Override
  public void sync() {}

  @Override
  public String identity() {
    return router.map().header().cluster().replace("-", "").substring(0, 2 * Long.BYTES);
  }

  @Override
  public Check.Report check(boolean files, LongConsumer progress) {
    List<Check.Report> reports =
        router.askOwners(null, route -> new Request.Inspect(route, files), Check.Report.class);
    long documents = reports.stream().mapToLong(Check.Report::documents).sum();
    progress.accept(documents);
    return new Check.Report(
        0,
        router.map().listings().size(),
        documents,
        reports.stream().mapToLong(Check.Report::records).sum(),
        reports.stream().mapToLong(Check.Report::indexEntries).sum(),
        reports.stream().flatMap(report -> report.findings().stream()).toList());
  }

  /// Returns the last reported disk usage of the shard leaders. Indexes are counted as documents.
  @Override
  public Map<String, Map<String, Long>> statistics() {
    Overview all =
        router.retry(
            () ->
                router.ask(
                    Shard.DIRECTORY, new Request.Survey(0, Integer.MAX_VALUE), Overview.class));
    long bytes =
        all.shards().stream()
            .flatMap(shard -> Stream.ofNullable(shard.load()))
            .mapToLong(Load::allBytes)
            .sum();
    return Map.of(
        "documents",
        Map.of("bytes_on_disk", bytes, "bytes_in_memory", 0L),
        "indexes",
        Map.of("bytes_on_disk", 0L, "bytes_in_memory", 0L));
  }

  @Override
  public void close() {
    close.run();
  }
}
