package dev.pinfold.mongo.store;

import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Follows the changes of a collection, a database or all. A token is the database, the last commit
/// that was told whole, and how many events of the next one were. Used by one thread at a time.
public final class ChangeStream {
  private static final Pattern TOKEN =
      Pattern.compile("(\\p{XDigit}{16})([0-7]\\p{XDigit}{15})([0-7]\\p{XDigit}{7})(01)?");

  private final Store store;
  private final Namespace watched;
  private final String before;
  private final String after;
  private long position;
  private int told;
  private @Nullable CommittedChanges commit;
  private List<Supplier<BsonDocument>> events = List.of();
  private @Nullable BsonDocument invalidation;
  private boolean ended;

  /// @param watched with an empty name for all collections, or all databases
  public ChangeStream(Store store, Namespace watched, Fields options) {
    Code.NOT_IMPLEMENTED.unless(
        !options.flag("showExpandedEvents"), "Pinfold has no expanded events");
    this.store = store;
    this.watched = watched;
    this.before = options.choice("fullDocumentBeforeChange", "off", "whenAvailable", "required");
    this.after =
        options.choice("fullDocument", "default", "updateLookup", "whenAvailable", "required");
    store.changes().watch();
    this.position =
        options.has("startAtOperationTime")
            ? Math.max(0, options.value("startAtOperationTime").asTimestamp().getValue() - 1)
            : store.database.sequence();
    for (String name : List.of("resumeAfter", "startAfter")) {
      if (options.has(name)) {
        Matcher token = TOKEN.matcher(new Fields(name, options.document(name)).text("_data"));
        Code.CHANGE_STREAM_FATAL_ERROR.unless(
            token.matches() && token.group(1).equals(store.database.identity()),
            "the token is not of this server");
        Code.INVALID_RESUME_TOKEN.unless(
            token.group(4) == null || name.equals("startAfter"),
            "behind an invalidate only startAfter goes on");
        position = Long.parseLong(token.group(2), 16);
        told = Integer.parseInt(token.group(3), 16);
      }
    }
    load();
  }

  /// With which a new stream goes on where this one is.
  public BsonDocument token() {
    return Values.document(
        "_data",
        store.database.identity()
            + HexFormat.of().toHexDigits(position)
            + HexFormat.of().toHexDigits(told)
            + (ended ? "01" : ""));
  }

  /// Whether what it watches is gone, and it has said so.
  public boolean hasEnded() {
    return ended;
  }

  private void load() {
    if (commit == null && position != store.database.sequence()) {
      commit = store.database.changes(position, 1).stream().findFirst().orElse(null);
      events = commit == null ? List.of() : store.changes().of(commit);
    }
  }

  /// The next event; null if there is none yet.
  public @Nullable BsonDocument next() {
    if (invalidation != null) {
      boolean wasTold = ended;
      ended = true;
      return wasTold ? null : invalidation.append("_id", token());
    }
    store.changes().watch();
    for (load(); commit != null; load()) {
      while (told < events.size()) {
        BsonDocument event = events.get(told++).get();
        Namespace of =
            new Namespace(
                event.getDocument("ns").getString("db").getValue(),
                event.getDocument("ns").getString("coll", new BsonString("")).getValue());
        if (watched.database().isEmpty()
            || watched.equals(of)
            || watched.equals(new Namespace(of.database(), ""))) {
          return complete(event, of, commit);
        }
      }
      position = commit.sequence();
      told = 0;
      commit = null;
    }
    return null;
  }

  private BsonDocument complete(BsonDocument event, Namespace of, CommittedChanges in) {
    BsonDocument whole =
        Values.document(
            "_id",
            token(),
            "operationType",
            "invalidate",
            "clusterTime",
            new BsonTimestamp(in.sequence()),
            "wallTime",
            in.time());
    if (!event.containsKey("documentKey") && watched.equals(of)) {
      invalidation = Values.copy(whole);
    }
    whole.putAll(event);
    String operation = event.getString("operationType").getValue();
    image(whole, "after", "fullDocument", operation.equals("update") ? after : "off");
    image(
        whole,
        "before",
        "fullDocumentBeforeChange",
        operation.matches("update|replace|delete") ? before : "off");
    if (operation.matches(after.equals("updateLookup") ? "insert|replace|update" : "insert|replace")
        && !event.containsKey("fullDocument")) {
      whole.put(
          "fullDocument",
          Objects.requireNonNullElse(
              store.get(of, Ids.key(Ids.of(event.getDocument("documentKey")))), BsonNull.VALUE));
    }
    return whole;
  }

  /// Shows a recorded image under its name, if it is wanted.
  private static void image(BsonDocument event, String recorded, String shown, String wanted) {
    BsonValue image = event.remove(recorded);
    Code.NO_MATCHING_DOCUMENT.unless(
        image != null || !wanted.equals("required"), "the image of this change was not kept");
    if (wanted.matches("whenAvailable|required")) {
      event.put(shown, Objects.requireNonNullElse(image, BsonNull.VALUE));
    }
  }
}
