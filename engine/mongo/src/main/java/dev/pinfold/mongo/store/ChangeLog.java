package dev.pinfold.mongo.store;

import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.mongo.values.Values;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// The source of change stream events. The engine's change feed orders commits but has no values.
/// So for a day after a stream was last active, each write also stores its events in its own
/// commit. Events for other commits, such as TTL deletions, are built from the feed and the current
/// documents.
///
/// Safe for use by many threads.
public final class ChangeLog {
  private static final Duration KEPT = Duration.ofDays(1);

  /// The maximum event size that fits in a record.
  private static final int EVENT_BYTES_MAX = 3 << 20;

  private final Database database;
  private final Clock clock;
  private final Records events;
  private final WatchPeriod period;

  ChangeLog(Database database, Clock clock) {
    this.database = database;
    this.clock = clock;
    this.events = new Records(database, "changes");
    this.period = new WatchPeriod(database, events, clock);
  }

  /// Records that a change stream is active.
  void watch() {
    period.keepFor(KEPT);
  }

  /// Must be called before a transaction that records events, because it may read from a shard.
  void refresh() {
    period.refresh();
  }

  void maintain() {
    period.maintain();
    events.letEndIfUsed();
  }

  void record(DatabaseTransaction transaction, List<Supplier<BsonDocument>> made) {
    if (period.isRunning()) {
      made.forEach(event -> put(transaction, event.get()));
    }
  }

  /// Records an operation on a whole collection or database.
  void record(String operation, Namespace namespace, @Nullable Namespace to) {
    period.refresh();
    if (period.isRunning()) {
      database.transact(
          transaction -> {
            put(
                transaction,
                Values.document(
                    "operationType",
                    operation,
                    "ns",
                    namespace.toDocument(),
                    "to",
                    to == null ? null : to.toDocument()));
            return true;
          });
    }
  }

  private void put(DatabaseTransaction transaction, BsonDocument event) {
    if (Values.size(event) > EVENT_BYTES_MAX) {
      List.of("fullDocument", "before", "after").forEach(event::remove);
      if (event.remove("updateDescription") != null) {
        event.put("operationType", Values.of("replace"));
      }
    }
    events.put(transaction, id(transaction, event), event, clock.instant().plus(KEPT));
  }

  /// On shards, an event is stored with its document, so that the same commit has both.
  private String id(DatabaseTransaction transaction, BsonDocument event) {
    if (!database.isSharded()) {
      return new ObjectId().toHexString();
    }
    String unique = RecordedEvents.sizedId(Values.size(event));
    return event.containsKey("documentKey")
        ? transaction.colocatedId(Ids.key(Ids.of(event.getDocument("documentKey"))), unique)
        : unique;
  }

  /// Returns the source of the recorded events for one stream.
  RecordedEvents recorded(ChangeReader reader) {
    return new RecordedEvents(events, reader);
  }

  /// Returns the events of a commit. Each is read on demand.
  List<Supplier<BsonDocument>> of(CommittedChanges commit, RecordedEvents source) {
    List<Supplier<BsonDocument>> recorded = new ArrayList<>();
    Map<List<String>, String> operations = new LinkedHashMap<>();
    commit
        .changes()
        .forEach(
            change -> {
              String operation =
                  switch (change.kind()) {
                    case CREATED -> "insert";
                    case DELETED -> "delete";
                    case REPLACED, UPDATED -> "replace";
                  };
              if (source.isEvent(change)) {
                recorded.add(() -> source.get(change.id()));
              } else if (!change.collection().contains("$")
                  && database.collectionNumber(change.collection()) >= 0) {
                operations.merge(
                    List.of(change.collection(), change.id()),
                    operation,
                    (_, last) -> last.equals("delete") ? last : "replace");
              }
            });
    if (recorded.isEmpty()) {
      operations.forEach(
          (place, operation) ->
              recorded.add(
                  () ->
                      Values.document(
                          "operationType",
                          operation,
                          "ns",
                          Namespace.of(place.getFirst()).toDocument(),
                          "documentKey",
                          Values.document("_id", Ids.of(place.getLast())))));
    }
    return recorded;
  }
}
