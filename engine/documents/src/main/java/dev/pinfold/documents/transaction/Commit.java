package dev.pinfold.documents.transaction;

import dev.pinfold.documents.storage.DocumentLayout.RecordEdit;
import dev.pinfold.documents.storage.WriteBuffer;
import dev.pinfold.documents.value.TypeCounts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The buffered writes of one transaction, which are passed to the committer.
///
/// Filled by one thread, then handed over. The results are published to the waiting thread through
/// `state`.
final class Commit {

  /// An entry of the change feed.
  record Change(
      CollectionState collection,
      dev.pinfold.documents.transaction.Change.Kind kind,
      byte[] id,
      byte[] path) {}

  /// Changes of one collection's schema counts.
  record Counts(CollectionState collection, TypeCounts added, TypeCounts removed) {}

  /// An edit of one record, with its outcome on the version that the transaction read. The outcome
  /// is valid if the record has not been written since.
  ///
  /// @param readSequence the last commit before the read, or an earlier one
  /// @param outcome the edited record; null if it was not kept
  record Edited(RecordEdit edit, long readSequence, byte @Nullable [] outcome) {}

  static final int WAITING = 0;
  static final int LEADING = 1;
  static final int DONE = 2;

  /// Estimated overhead of a counter in bytes, its name apart.
  private static final int COUNTER_BYTES = 64;

  private static final byte[] NO_PATH = {};

  private final WriteBuffer writes = new WriteBuffer();
  private final List<Edited> edits = new ArrayList<>(2);
  private final List<byte[]> touched = new ArrayList<>(2);
  private final List<Change> changes = new ArrayList<>(2);
  private final List<Counts> counts = new ArrayList<>(1);
  private final Map<String, Long> counters = new HashMap<>(0);
  private final Map<String, long[]> counterArrays = new HashMap<>(0);
  private int counterBytes;
  private final boolean sync;
  private final boolean pause;

  private final Thread thread = Thread.currentThread();
  volatile int state = WAITING;
  private long sequence;
  private @Nullable Throwable failure;

  Commit(Durability durability) {
    this(durability == Durability.SYNCED, false);
  }

  private Commit(boolean sync, boolean pause) {
    this.sync = sync;
    this.pause = pause;
  }

  /// A commit without writes, which keeps the lead until its thread passes it on.
  static Commit pause() {
    return new Commit(false, true);
  }

  boolean isPause() {
    return pause;
  }

  WriteBuffer writes() {
    return writes;
  }

  List<Edited> edits() {
    return edits;
  }

  /// Keys of the records in `writes`. Outcomes computed from earlier versions are stale.
  List<byte[]> touched() {
    return touched;
  }

  List<Change> changes() {
    return changes;
  }

  List<Counts> counts() {
    return counts;
  }

  /// Increments of counters by name; none is 0.
  Map<String, Long> counters() {
    return counters;
  }

  void add(String counter, long delta) {
    Long before = counters.get(counter);
    long sum = before == null ? delta : before + delta;
    if (sum == 0) {
      if (counters.remove(counter) != null) {
        counterBytes -= COUNTER_BYTES + counter.length();
      }
    } else if (counters.put(counter, sum) == null) {
      counterBytes += COUNTER_BYTES + counter.length();
    }
  }

  /// Increments of counter arrays by name.
  Map<String, long[]> counterArrays() {
    return counterArrays;
  }

  void add(String array, long[] deltas) {
    if (!counterArrays.containsKey(array)) {
      counterBytes += COUNTER_BYTES + array.length() + deltas.length * Long.BYTES;
    }
    counterArrays.merge(array, deltas.clone(), CounterArrays::sum);
  }

  boolean isEmpty() {
    return writes.isEmpty() && edits.isEmpty() && counters.isEmpty() && counterArrays.isEmpty();
  }

  /// Estimated bytes to write, edits apart.
  int size() {
    return writes.size() + counterBytes;
  }

  boolean sync() {
    return sync;
  }

  Thread thread() {
    return thread;
  }

  void change(
      CollectionState collection,
      dev.pinfold.documents.transaction.Change.Kind kind,
      byte[] id,
      String path) {
    changes.add(
        new Change(
            collection,
            kind,
            id,
            path.isEmpty() ? NO_PATH : path.getBytes(StandardCharsets.UTF_8)));
  }

  void committed(long number) {
    sequence = number;
  }

  void failed(Throwable cause) {
    failure = cause;
  }

  /// The sequence number.
  ///
  /// @throws RuntimeException if the group could not be written
  long outcome() {
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw (RuntimeException) failure;
    }
    return sequence;
  }
}
