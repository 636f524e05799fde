package dev.pinfold.feeds.search.lucene;

import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.PinRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.DirectoryReader;
import org.jspecify.annotations.Nullable;

/// The index at one feed position, plus the pins that have changed since. Together they give the
/// current state, so a list includes every write acknowledged before the query.
///
/// Safe for use by many threads.
final class IndexSnapshot {
  /// Beyond this the index is too far behind to be of use.
  private static final long RECENT_BYTES_MAX = 16 << 20;

  private static final int CHANGES_MAX = 1_000;
  private static final int ENTRY_BYTES = 100;
  private static final int REQUEST_BYTES = 400;

  private final DirectoryReader reader;
  private final String history;
  private long position;
  private long bytes;
  private @Nullable Map<Long, List<PinRequest>> recent = Map.of();

  IndexSnapshot(DirectoryReader reader, String history, long position) {
    this.reader = reader;
    this.history = history;
    this.position = position;
  }

  /// Returns the reader, which closes once a newer snapshot exists and all references are released.
  DirectoryReader reader() {
    return reader;
  }

  /// The requests of the pins that have changed since, by the hashes of their CIDs; null if they
  /// are too many, or the store is another one.
  synchronized @Nullable Map<Long, List<PinRequest>> recent(PinSource pins, long end) {
    if (recent == null || !history.equals(pins.history())) {
      return null;
    }
    if (position >= end) {
      return recent;
    }
    Map<Long, List<PinRequest>> more = new HashMap<>(recent);
    recent = null;
    while (position < end) {
      Source.Changes changes = pins.changes(position, CHANGES_MAX);
      if (changes.last() == position || !read(pins, List.copyOf(changes.keys().keySet()), more)) {
        return null;
      }
      position = changes.last();
    }
    recent = more;
    return more;
  }

  private boolean read(PinSource pins, List<String> keys, Map<Long, List<PinRequest>> into) {
    for (int at = 0; at < keys.size() && bytes < RECENT_BYTES_MAX; ) {
      for (Row row : pins.read(keys.subList(at, keys.size()))) {
        List<PinRequest> requests = new ArrayList<>();
        bytes += ENTRY_BYTES;
        for (PinRequest shown :
            row instanceof PinRow pin ? pin.requests() : List.<PinRequest>of()) {
          PinRequest request = pins.inFull(shown);
          requests.add(request);
          bytes += REQUEST_BYTES + request.spec().heapBytes();
          if (bytes >= RECENT_BYTES_MAX) {
            return false;
          }
        }
        into.put(Entry.hash(keys.get(at++)), requests);
      }
    }
    return bytes < RECENT_BYTES_MAX;
  }
}
