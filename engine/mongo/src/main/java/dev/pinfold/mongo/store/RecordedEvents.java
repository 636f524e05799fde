package dev.pinfold.mongo.store;

import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.mongo.values.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// Reads the recorded events of one change stream. On shards an event's id ends with its size, so
/// that many events can be read in one request within a memory limit.
///
/// For use by one thread at a time.
final class RecordedEvents {
  /// The limit for the stored size of the events that are read ahead.
  static final int BYTES_MAX = 256 << 10;

  /// The stored size of an event, beyond a third more than its BSON.
  private static final int OVERHEAD_BYTES = 150;

  private final Records events;
  private final ChangeReader reader;
  private final Map<String, byte @Nullable []> ahead = new HashMap<>();
  private long bytes;

  RecordedEvents(Records events, ChangeReader reader) {
    this.events = events;
    this.reader = reader;
  }

  /// Returns a new id for an event with this many bytes of BSON.
  static String sizedId(int bytes) {
    return new ObjectId().toHexString() + "+" + bytes;
  }

  /// Returns the stored size of an event, or [#BYTES_MAX] if its id does not have a size.
  private static long size(String id) {
    int at = id.lastIndexOf('+');
    return at < 0
        ? BYTES_MAX
        : Long.parseLong(id, at + 1, id.length(), 10) * 4 / 3 + OVERHEAD_BYTES;
  }

  /// Returns whether a change is the creation of a recorded event.
  boolean isEvent(Change change) {
    return change.kind() == Change.Kind.CREATED
        && change.collection().equals(events.name())
        && !change.id().equals(WatchPeriod.ID);
  }

  /// Returns an event of the reader's current commit.
  BsonDocument get(String id) {
    if (!ahead.containsKey(id) && bytes + size(id) < BYTES_MAX) {
      readAhead(id);
    }
    BsonDocument event;
    if (ahead.containsKey(id)) {
      byte[] stored = ahead.remove(id);
      bytes -= size(id);
      event = stored == null ? null : Records.parse(stored);
    } else {
      event = events.get(id);
    }
    if (event == null) {
      throw Code.CHANGE_STREAM_HISTORY_LOST.of(
          "the change event has expired: events are kept for one day");
    }
    return event;
  }

  /// Reads an event and those that follow it on its shard. They take at most half of the free
  /// space, which leaves room for other shards.
  private void readAhead(String first) {
    List<String> ids = new ArrayList<>();
    long total = 0;
    all:
    for (CommittedChanges commit : reader.buffered()) {
      for (Change change : commit.changes()) {
        if (isEvent(change) && (!ids.isEmpty() || change.id().equals(first))) {
          if (total + size(change.id()) > (BYTES_MAX - bytes) / 2) {
            break all;
          }
          ids.add(change.id());
          total += size(change.id());
        }
      }
    }
    if (ids.size() > 1) {
      List<byte @Nullable []> stored = events.stored(ids);
      for (int i = 0; i < ids.size(); i++) {
        ahead.put(ids.get(i), stored.get(i));
      }
      bytes += total;
    }
  }
}
