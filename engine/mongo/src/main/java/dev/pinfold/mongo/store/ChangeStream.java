package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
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
/// database identity, the position after the last fully delivered commit, and the number of events
/// delivered from the next commit.
///
/// For use by one thread at a time.
public final class ChangeStream {
  private static final Pattern TOKEN =
      Pattern.compile("(\\p{XDigit}{16})(\\p{XDigit}+)([0-7]\\p{XDigit}{7})");

  /// The suffix of the token of an `invalidate` event. Other tokens have a multiple of four digits.
  private static final String INVALIDATED = "01";

  /// A timestamp with at least this many seconds (September 2001) cannot be a commit number.
  private static final long CLOCK_SECONDS_MIN = 1_000_000_000;

  private static final long CHANGE_BYTES = 400;

  /// The memory for the changes and events that a stream on shards reads ahead.
  private static final long READ_AHEAD_BYTES = 3L * RecordedEvents.BYTES_MAX;

  /// The longest interval at which an idle stream asks the shards for changes.
  private static final Duration POLL_MAX = Duration.ofMillis(200);

  private final Operation operation = Operation.current();
  private final Store store;
  private final Namespace watched;
  private final String before;
  private final String after;
  private final ChangeReader reader;
  private final RecordedEvents recorded;
  private Instant notBefore = Instant.MIN;
  private long activeNanos = System.nanoTime();
  private long pollNanos = activeNanos;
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
    String resumption = options.has("startAfter") ? "startAfter" : "resumeAfter";
    if (options.has("startAtOperationTime") && !options.has(resumption)) {
      this.reader = startAt(options.value("startAtOperationTime").asTimestamp());
    } else {
      this.reader =
          options.has(resumption) ? resume(options, resumption) : store.database.changeReader();
    }
    this.recorded = store.changes().recorded(reader);
    if (store.database.isSharded()) {
      operation.reserve(READ_AHEAD_BYTES);
    }
    load();
  }

  private ChangeReader resume(Fields options, String name) {
    String text = new Fields(name, options.document(name)).text("_data");
    boolean invalidated = text.length() % 4 == INVALIDATED.length() && text.endsWith(INVALIDATED);
    Matcher token =
        TOKEN.matcher(text).region(0, text.length() - (invalidated ? INVALIDATED.length() : 0));
    Code.CHANGE_STREAM_FATAL_ERROR.unless(
        token.matches() && token.group(1).equals(store.database.identity()),
        "the resume token is invalid or from another database");
    Code.INVALID_RESUME_TOKEN.unless(
        !invalidated || name.equals("startAfter"),
        "cannot use resumeAfter after an invalidate event: use startAfter");
    told = Integer.parseInt(token.group(3), 16);
    return store.database.changeReader(token.group(2));
  }

  /// Starts at a time of the clock. On a single server, a small timestamp is a commit number.
  private ChangeReader startAt(BsonTimestamp start) {
    long seconds = Integer.toUnsignedLong(start.getTime());
    if (seconds < CLOCK_SECONDS_MIN && !store.database.isSharded()) {
      return store.database.changeReader(
          HexFormat.of().toHexDigits(Math.max(0, start.getValue() - 1)));
    }
    notBefore = Instant.ofEpochSecond(seconds);
    return store.database.changeReader(notBefore);
  }

  /// Returns the cluster time of a sharded cluster, whose shards share no commit numbers.
  public static BsonTimestamp clusterTime(Instant time) {
    return new BsonTimestamp((int) time.getEpochSecond(), 1 + time.getNano() / 1_000_000);
  }

  /// Returns the resume token for the current position.
  public BsonDocument token() {
    return Values.document(
        "_data",
        store.database.identity()
            + reader.position()
            + HexFormat.of().toHexDigits(told)
            + (ended ? INVALIDATED : ""));
  }

  /// Returns whether the stream has delivered its `invalidate` event.
  public boolean hasEnded() {
    return ended;
  }

  private void load() {
    if (commit != null || System.nanoTime() - pollNanos < 0) {
      return;
    }
    Operation.check();
    commit = reader.peek();
    long now = System.nanoTime();
    if (commit != null) {
      activeNanos = now;
      retain(commit.changes().size());
      events = commit.time().isBefore(notBefore) ? List.of() : store.changes().of(commit, recorded);
    } else if (store.database.isSharded()) {
      pollNanos = now + Math.min(POLL_MAX.toNanos(), (now - activeNanos) / 4);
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
      reader.advance();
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
            store.database.isSharded() ? clusterTime(in.time()) : new BsonTimestamp(in.sequence()),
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
