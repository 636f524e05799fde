package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Json;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Marks a cluster while a restore or load fills it, so that partial data is never served.
///
/// The marker is the collection `$restoring`. Every node has the list of collections in its shard
/// map, so checking for it costs no request. Its only document describes the current run.
public final class RestoreMarker {

  /// The reason that nodes give for not serving.
  public static final String UNFINISHED =
      "a restore or load of the shards has not finished: wait for it, or run it again."
          + " The leader's log and /v1/alerts have the cause if an automatic restore fails";

  /// The reason that the nodes of a cluster with [InitialRestore#AWAITED] give.
  public static final String AWAITED =
      "the cluster is empty, but its backup has documents: run `pinfold cluster restore`, or add"
          + " --accept-partial to start without them";

  static final String COLLECTION = "$restoring";
  private static final String ID = "run";

  /// @param merges whether the cluster had documents before the first attempt
  private record Run(String id, boolean merges) {}

  private final Router router;
  private final Database database;

  public RestoreMarker(Router router) {
    this.router = router;
    this.database = new ShardedDatabase(new Catalog(router, true), () -> {});
  }

  /// Returns whether a restore or load is scheduled, is running or has failed.
  public static boolean isIn(ShardMap map) {
    return InitialRestore.of(map) == InitialRestore.SCHEDULED || map.listing(COLLECTION) != null;
  }

  /// Returns why the cluster rejects document requests, or null if it serves them.
  static @Nullable String rejection(ShardMap map) {
    // A restore sets its own marker before it removes the initial one.
    boolean awaited = InitialRestore.of(map) == InitialRestore.AWAITED;
    if (isIn(map)) {
      return UNFINISHED;
    }
    return awaited ? AWAITED : null;
  }

  /// Sets the marker, runs `body` and removes the marker; see [dev.pinfold.shards.Cluster#fill].
  public <T> T fill(boolean merge, Function<Database, T> body) {
    boolean takesOver = new ScheduledRestore(router).cancel();
    Run earlier = read();
    boolean startsOver = takesOver || (earlier != null && !earlier.merges());
    String used = startsOver ? null : firstWithDocuments();
    if (used != null && !merge) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.SHARDS_NOT_EMPTY,
              "the cluster already has documents in collection " + used));
    }
    Run run = new Run(UUID.randomUUID().toString(), used != null);
    write(run);
    InitialRestore.remove(database);
    if (startsOver) {
      database.collections().forEach(name -> database.collection(name).drop());
    }
    T result = body.apply(database);
    Run last = read();
    if (!run.equals(last)) {
      // Changing the id makes the other run fail as well.
      write(new Run(UUID.randomUUID().toString(), last == null || last.merges()));
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.RESTORE_CONCURRENT,
              "another restore or load ran at the same time, so the documents may be mixed: run"
                  + " one of them again"));
    }
    remove();
    return result;
  }

  /// Removes the marker, and returns whether it was set.
  public boolean remove() {
    boolean set = new ScheduledRestore(router).cancel() || rejection(router.map()) != null;
    InitialRestore.remove(database);
    database.collection(COLLECTION).drop();
    return set;
  }

  private @Nullable String firstWithDocuments() {
    return database.collections().stream()
        .filter(name -> database.collection(name).count() > 0)
        .findFirst()
        .orElse(null);
  }

  private @Nullable Run read() {
    byte[] stored = database.collection(COLLECTION).get(ID);
    return stored == null ? null : Json.decode(stored, Run.class);
  }

  private void write(Run run) {
    database.collection(COLLECTION).put(ID, Json.encode(run));
  }
}
