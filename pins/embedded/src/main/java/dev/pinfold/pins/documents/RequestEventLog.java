package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The outbox of [RequestEvent]s. A command stores each event of an owner with webhooks as a
/// document in the collection `request-events`:
///
/// ```
/// id        <RequestKey>/<kind>/<number>
/// sequence  the next commit number when the event was stored
/// at, cid, name, size, error
/// ```
///
/// The engine's change feed names these documents in commit order, and so gives them their numbers.
/// A document is deleted when its commit has left the feed.
///
/// Thread-safe.
record RequestEventLog(Database database) {

  private static final String COLLECTION = "request-events";
  private static final String SEQUENCE = "sequence";
  private static final String BY_SEQUENCE = "by-sequence";
  private static final int COMMITS_PER_READ = 64;
  private static final int DELETIONS_MAX = 256;

  /// Returns whether any owner has a webhook, without a lock or a read. A command that is in flight
  /// while the store's first webhook is created counts as preceding it.
  boolean hasWebhooks() {
    return database.collection(RecordKind.WEBHOOKS.storedName()).count() > 0;
  }

  /// Stores an event if its owner has a webhook.
  ///
  /// @param event its number only has to distinguish the changes of its request
  void record(DatabaseTransaction transaction, RequestEvent event) {
    String owner = Integer.toString(event.request().owner());
    if (transaction.read(RecordKind.WEBHOOKS.storedName(), owner) == null) {
      return;
    }
    PinRequest request =
        event.kind().isRemoval() ? null : CommandWriter.request(transaction, event.request());
    transaction.put(
        COLLECTION,
        RequestKey.of(event.request()) + "/" + event.kind().name() + "/" + event.number(),
        out -> {
          out.beginObject();
          out.name(SEQUENCE).integer(database.nextSequence());
          out.name("at").integer(event.at().toEpochMilli());
          out.name("cid").string(event.cid().toString());
          out.name("name").string(request == null ? "" : request.spec().name());
          out.name("size").integer(event.size());
          out.name("error").string(event.error());
          out.end();
        });
  }

  /// Returns the events of up to `max` whole commits, and stops once it has `max` events.
  RequestEvent.Page after(long position, int max) {
    List<RequestEvent> events = new ArrayList<>();
    long last = position;
    for (int left = max; left > 0; left -= COMMITS_PER_READ) {
      int wanted = Math.min(COMMITS_PER_READ, left);
      List<CommittedChanges> commits = database.changes(last, wanted);
      for (CommittedChanges commit : commits) {
        if (events.size() >= max) {
          return new RequestEvent.Page(events, last, true);
        }
        for (Change change : commit.changes()) {
          if (change.kind() == Change.Kind.CREATED && change.collection().equals(COLLECTION)) {
            events.add(read(commit.sequence(), change.id()));
          }
        }
        last = commit.sequence();
      }
      if (commits.size() < wanted) {
        return new RequestEvent.Page(events, last, false);
      }
    }
    return new RequestEvent.Page(events, last, true);
  }

  private RequestEvent read(long number, String id) {
    ValueReader document = database.collection(COLLECTION).read(id);
    if (document == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.CHANGES_GONE,
                  "the request events after this number are no longer retained")
              .with("after", number - 1));
    }
    long at = 0;
    @Nullable Cid cid = null;
    String name = "";
    long size = 0;
    String error = "";
    for (ValueReader field = document.children(); field.next(); ) {
      switch (field.name()) {
        case "at" -> at = field.integer();
        case "cid" -> cid = Cid.parse(field.string());
        case "name" -> name = field.string();
        case "size" -> size = field.integer();
        case "error" -> error = field.string();
        default -> {}
      }
    }
    String[] parts = id.split("/", -1);
    return new RequestEvent(
        number,
        Instant.ofEpochMilli(at),
        RequestEvent.Kind.valueOf(parts[1]),
        RequestKey.parse(parts[0]),
        Objects.requireNonNull(cid),
        name,
        size,
        error);
  }

  /// Deletes up to `max` events that precede the change feed, and returns their number. The index
  /// is created here, so that a store without webhooks does not have it.
  int forget(int max) {
    Collection events = database.collection(COLLECTION);
    if (events.count() == 0) {
      return 0;
    }
    PinIndexes.ensure(events, BY_SEQUENCE, IndexOptions.SPARSE, SEQUENCE);
    List<CommittedChanges> oldest = database.changes(0, 1);
    long retained = oldest.isEmpty() ? database.nextSequence() : oldest.getFirst().sequence();
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        IndexCursor cursor = view.entries(COLLECTION, BY_SEQUENCE).lessThan(retained).open()) {
      while (ids.size() < max && cursor.next()) {
        ids.add(cursor.id());
      }
    }
    for (int from = 0; from < ids.size(); from += DELETIONS_MAX) {
      List<String> some = ids.subList(from, Math.min(ids.size(), from + DELETIONS_MAX));
      database.transact(transaction -> {
        some.forEach(id -> transaction.delete(COLLECTION, id));
        return some.size();
      });
    }
    return ids.size();
  }
}
