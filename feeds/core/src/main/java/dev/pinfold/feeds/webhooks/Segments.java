package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Stores the segments of one [MessageQueue], so that an append writes only its own messages.
///
/// A segment consists of its record and a chain of batches, each in a slot keyed by its offset in
/// the chain. The chain is merged into the record before the next segment reuses the slots. If both
/// have a message, the record's version counts. Earlier releases write only the record.
///
/// A batch never gains messages, and its settled messages stay settled.
///
/// Thread-safe. A merge through another instance can undo a concurrent [#settle], which repeats a
/// delivery.
final class Segments {
  static final int SIZE = 64;

  record Segment(List<Message> messages) {}

  record Batch(long segment, int offset, List<Message> messages) {
    int end() {
      return offset + messages.size();
    }
  }

  record Contents(List<Message> merged, List<Batch> batches) {
    List<Message> all() {
      Map<String, Message> all = new LinkedHashMap<>();
      merged.forEach(message -> all.put(message.id(), message));
      batches.forEach(batch -> batch.messages().forEach(each -> all.putIfAbsent(each.id(), each)));
      return List.copyOf(all.values());
    }

    /// Returns the offset of the next batch, or [#SIZE] if the segment accepts no more.
    int end() {
      return !batches.isEmpty() ? batches.getLast().end() : merged.isEmpty() ? 0 : SIZE;
    }
  }

  private static final RecordTable<Segment> RECORDS =
      RecordTable.of(RecordKind.WEBHOOK_MESSAGES, Segment.class)
          .withDefault(new Segment(List.of()));
  private static final RecordTable<Batch> SLOTS =
      RecordTable.of(RecordKind.WEBHOOK_MESSAGES, Batch.class)
          .withDefault(new Batch(-1, 0, List.of()));

  private final String webhook;
  private final Registry registry;

  /// The batches of this segment before `settledOffset` have no pending message.
  private long settledSegment;

  private int settledOffset;

  Segments(Registry registry, String webhook) {
    this.registry = registry;
    this.webhook = webhook;
  }

  private String key(long segment) {
    return webhook + "-" + segment;
  }

  private String slot(int offset) {
    return webhook + "-tail-" + offset;
  }

  Contents read(long segment) {
    return read(segment, 0);
  }

  /// Reads the record last, so that it has the batches whose slots were reused meanwhile.
  private Contents read(long segment, int firstBatch) {
    List<Batch> batches = new ArrayList<>();
    for (int offset = firstBatch; offset < SIZE; ) {
      Batch batch = SLOTS.getOrDefault(registry, slot(offset));
      if (batch.segment() != segment) {
        break;
      }
      batches.add(batch);
      offset = batch.end();
    }
    return new Contents(RECORDS.getOrDefault(registry, key(segment)).messages(), batches);
  }

  /// Returns the pending messages of a segment, oldest first.
  synchronized List<Message> pending(long segment) {
    return pendingOf(unsettled(segment).all());
  }

  private static List<Message> pendingOf(List<Message> messages) {
    return messages.stream().filter(each -> each.state() == Message.State.PENDING).toList();
  }

  private Contents unsettled(long segment) {
    Contents contents = read(segment, segment == settledSegment ? settledOffset : 0);
    for (Batch batch : contents.batches()) {
      if (!pendingOf(batch.messages()).isEmpty()) {
        break;
      }
      settledSegment = segment;
      settledOffset = batch.end();
    }
    return contents;
  }

  /// Stores a batch at the end of its segment. Returns false if another writer was first.
  ///
  /// @param first the oldest segment that has not been deleted
  boolean add(Batch batch, long first) {
    if (batch.offset() == 0) {
      long previous = SLOTS.getOrDefault(registry, slot(0)).segment();
      if (previous >= first && previous < batch.segment()) {
        merge(previous, UnaryOperator.identity());
      }
    }
    return SLOTS
        .edit(registry, slot(batch.offset()), old -> old.segment() < batch.segment() ? batch : old)
        .equals(batch);
  }

  /// Replaces each pending message that is a key of `results` with its value.
  synchronized void settle(long segment, Map<Message, Message> results) {
    UnaryOperator<Message> change = message -> results.getOrDefault(message, message);
    Contents contents = unsettled(segment);
    List<Batch> affected =
        contents.batches().stream()
            .filter(batch -> batch.messages().stream().anyMatch(results::containsKey))
            .toList();
    if (contents.merged().stream().anyMatch(results::containsKey)) {
      RECORDS.edit(
          registry, key(segment), old -> new Segment(old.messages().stream().map(change).toList()));
    }
    for (Batch batch : affected) {
      SLOTS.edit(
          registry,
          slot(batch.offset()),
          old ->
              new Batch(old.segment(), old.offset(), old.messages().stream().map(change).toList()));
    }
  }

  /// Moves the batches of a segment into its record, and changes all its messages atomically.
  synchronized void merge(long segment, UnaryOperator<Message> change) {
    List<Batch> batches = read(segment).batches();
    RECORDS.edit(
        registry,
        key(segment),
        old ->
            new Segment(new Contents(old.messages(), batches).all().stream().map(change).toList()));
  }

  void remove(long segment) {
    RECORDS.remove(registry, key(segment));
  }

  void removeSlots() {
    for (int offset = 0; offset < SIZE; offset++) {
      if (SLOTS.contains(registry, slot(offset))) {
        SLOTS.remove(registry, slot(offset));
      }
    }
  }
}
