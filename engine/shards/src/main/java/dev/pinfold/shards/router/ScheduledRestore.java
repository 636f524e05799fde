package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.wire.Json;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the restore of a cluster that was bootstrapped with [InitialRestore#SCHEDULED].
///
/// Attempts can overlap after a failover. Each has an empty collection as its fencing token. A
/// later attempt drops the earlier tokens and then all data, so an earlier attempt can address only
/// dropped collections. One document decides which attempt may finish, and that none starts
/// afterwards.
public final class ScheduledRestore {
  private static final String COLLECTION = ShardedDatabase.INTERNAL + "restore";
  private static final String ID = "state";
  private static final String TOKEN_PREFIX = ShardedDatabase.INTERNAL + "restore-attempt-";

  /// The stored state.
  ///
  /// @param token the token of the latest attempt, or null once no attempt may start
  /// @param restored the restored time, or null unless an attempt has finished
  private record State(@Nullable String token, String request, @Nullable String restored) {}

  private final Router router;
  private final Database database;

  public ScheduledRestore(Router router) {
    this.router = router;
    this.database = new ShardedDatabase(new Catalog(router, true), () -> {});
  }

  /// Deletes the data of earlier attempts, runs `body` and lets the cluster serve. It changes no
  /// documents if the restore has finished, or if an operator's command has replaced it.
  ///
  /// @param request identifies the operator's request for [#restoredFor]
  /// @param body writes the documents and returns their time
  /// @throws ProblemException `restore_concurrent` if another attempt or command takes over
  public void run(String request, Function<Database, Instant> body) {
    if (!isDue()) {
      return;
    }
    String token = TOKEN_PREFIX + UUID.randomUUID();
    CollectionInfo _ = new Catalog(router, true).require(token);
    State own = new State(token, request, null);
    State state = replaceIf(own, _ -> true);
    if (state.equals(own)) {
      Database fenced = new ShardedDatabase(new Catalog(router, true, token), () -> {});
      dropTokens(fenced, token);
      fenced.collections().forEach(name -> fenced.collection(name).drop());
      state = replaceIf(new State(null, request, body.apply(fenced).toString()), own::equals);
      if (state.restored() == null) {
        throw superseded();
      }
    }
    end(state);
  }

  /// Returns the restored time if the cluster was restored for this request, and otherwise null.
  public @Nullable Instant restoredFor(String request) {
    byte[] stored = database.collection(COLLECTION).get(ID);
    State state = stored == null ? null : Json.decode(stored, State.class);
    return state == null || state.restored() == null || !state.request().equals(request)
        ? null
        : Instant.parse(state.restored());
  }

  /// Stops all attempts permanently, and returns whether the restore is unfinished.
  boolean cancel() {
    if (!isDue()) {
      return false;
    }
    State state = replaceIf(new State(null, "", null), _ -> true);
    end(state);
    return state.restored() == null;
  }

  private boolean isDue() {
    router.amendWithRetry(null);
    return InitialRestore.of(router.map()) == InitialRestore.SCHEDULED;
  }

  /// Replaces a state that is not final and meets a condition. Returns the resulting state.
  private State replaceIf(State next, Predicate<State> condition) {
    return database.transact(
        database.access().writes(COLLECTION, ID),
        transaction -> {
          byte[] stored = transaction.get(COLLECTION, ID);
          State state = stored == null ? null : Json.decode(stored, State.class);
          if (state != null && (state.token() == null || !condition.test(state))) {
            return state;
          }
          transaction.put(COLLECTION, ID, Json.encode(next));
          return next;
        });
  }

  private void end(State last) {
    dropTokens(database, "");
    if (last.restored() != null) {
      InitialRestore.remove(database);
    }
  }

  private void dropTokens(Database through, String except) {
    router.amendWithRetry(null);
    router.map().listings().stream()
        .map(CollectionInfo::name)
        .filter(name -> name.startsWith(TOKEN_PREFIX) && !name.equals(except))
        .forEach(name -> through.collection(name).drop());
  }

  static ProblemException superseded() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.RESTORE_CONCURRENT,
            "another server or command has taken over the restore of the documents"));
  }
}
