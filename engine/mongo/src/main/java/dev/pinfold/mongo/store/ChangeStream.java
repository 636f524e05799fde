package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.time.Instant;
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

/// A change stream on a collection, a database or all databases. A resume token consists of the
/// database identity, the last fully delivered commit, and the number of events delivered from the
/// next commit.
///
/// For use by one thread at a time.
public final class ChangeStream {
  private static final Pattern TOKEN =
      Pattern.compile("(\\p{XDigit}{16})([0-7]\\p{XDigit}{15})([0-7]\\p{XDigit}{7})(01)?");

  /// A timestamp with at least this many seconds (September 2001) cannot be a commit number.
  private static final long CLOCK_SECONDS_MIN = 1_000_000_000;

  private static final long CHANGE_BYTES = 400;

  private final Operation operation = Operation.current();
  private final Store store;
  private final Namespace watched;
  private final String before;
  private final String after;
  private Instant notBefore = Instant.MIN;
  private long position;
  private int told;
  private long reserved;
  private @Nullable CommittedChanges commit;
  private List<Supplier<BsonDocument>> events = List.of();
  private @Nullable BsonDocument invalidation;
  private boolean ended;

  /// @param watched the namespace; an empty name means all collections or all databases
  public ChangeStream(Store store, Namespace watched, Fields options) {
    Code.NOT_IMPLEMENTED.unless(
        !options.flag("showExpandedEvents"), "showExpandedEvents is not supported");
    this.store = store;
    this.watched = watched;
    this.before = options.choice("fullDocumentBeforeChange", "off", "whenAvailable", "required");
    this.after =
        options.choice("fullDocument", "default", "updateLookup", "whenAvailable", "required");
    store.changes().watch();
    this.position =
        options.has("startAtOperationTime")
            ? positionBefore(options.value("startAtOperationTime").asTimestamp())
            : store.database.sequence();
    for (String name : List.of("resumeAfter", "startAfter")) {
      if (options.has(name)) {
        Matcher token = TOKEN.matcher(new Fields(name, options.document(name)).text("_data"));
        Code.CHANGE_STREAM_FATAL_ERROR.unless(
            token.matches() && token.group(1).equals(store.database.identity()),
            "the resume token is invalid or from another database");
        Code.INVALID_RESUME_TOKEN.unless(
            token.group(4) == null || name.equals("startAfter"),
            "cannot use resumeAfter after an invalidate event: use startAfter");
        position = Long.parseLong(token.group(2), 16);
        told = Integer.parseInt(token.group(3), 16);
      }
    }
    load();
  }

  /// Returns the last commit before a cluster time, which is a commit number, or before a time of
  /// the clock.
  private long positionBefore(BsonTimestamp start) {
    long seconds = Integer.toUnsignedLong(start.getTime());
    if (seconds < CLOCK_SECONDS_MIN) {
      return Math.max(0, start.getValue() - 1);
    }
    notBefore = Instant.ofEpochSecond(seconds);
    CommittedChanges oldest = commitAfter(0);
    if (oldest == null) {
      return store.database.sequence();
    }
    if (!oldest.time().isBefore(notBefore)) {
      Code.CHANGE_STREAM_HISTORY_LOST.unless(
          oldest.sequence() <= 1, "the changes since startAtOperationTime are no longer retained");
      return 0;
    }
    long early = oldest.sequence();
    for (long late = store.database.sequence(); early < late; ) {
      long middle = (early + late) >>> 1;
      CommittedChanges next = commitAfter(middle);
      if (next != null && next.time().isBefore(notBefore)) {
        early = next.sequence();
      } else {
        late = middle;
      }
    }
    return early;
  }

  private @Nullable CommittedChanges commitAfter(long sequence) {
    return store.database.changes(sequence, 1).stream().findFirst().orElse(null);
  }

  /// Returns the resume token for the current position.
  public BsonDocument token() {
    return Values.document(
        "_data",
        store.database.identity()
            + HexFormat.of().toHexDigits(position)
            + HexFormat.of().toHexDigits(told)
            + (ended ? "01" : ""));
  }

  /// Returns whether the stream has delivered its `invalidate` event.
  public boolean hasEnded() {
    return ended;
  }

  private void load() {
    if (commit == null && position != store.database.sequence()) {
      Operation.check();
      commit = commitAfter(position);
      retain(commit == null ? 0 : commit.changes().size());
      events =
          commit == null || commit.time().isBefore(notBefore)
              ? List.of()
              : store.changes().of(commit);
    }
  }

  /// Reserves the memory for the changes of the current commit, in place of the previous one.
  private void retain(int changes) {
    operation.release(reserved);
    reserved = 0;
    operation.reserve(CHANGE_BYTES * changes);
    reserved = CHANGE_BYTES * changes;
  }

  /// Returns the next event, or null if none is available yet.
  public @Nullable BsonDocument next() {
    if (invalidation != null) {
      boolean wasTold = ended;
      ended = true;
      return wasTold ? null : invalidation.append("_id", token());
    }
    store.changes().watch();
    for (load(); commit != null; load()) {
      while (told < events.size()) {
        Operation.check();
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
      events = List.of();
      retain(0);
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

  /// Moves a recorded pre- or post-image to its public field, if the client asked for it.
  private static void image(BsonDocument event, String recorded, String shown, String wanted) {
    BsonValue image = event.remove(recorded);
    Code.NO_MATCHING_DOCUMENT.unless(
        image != null || !wanted.equals("required"),
        "the required pre- or post-image of this change was not recorded");
    if (wanted.matches("whenAvailable|required")) {
      event.put(shown, Objects.requireNonNullElse(image, BsonNull.VALUE));
    }
  }
}
