package dev.pinfold.pins.move;

import dev.pinfold.pins.ChangeWatch;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.LedgerRecords;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Clock;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies the exported records and the usage of open days for one store switch. It compares
/// everything while clients write. Afterwards it copies only what the source reports as changed.
///
/// Not thread-safe.
final class RecordCopy implements AutoCloseable {

  private static final Map<String, RecordKind> EXPORTED =
      Stream.of(RecordKind.values())
          .filter(RecordKind::isExported)
          .collect(Collectors.toUnmodifiableMap(RecordKind::storedName, kind -> kind));

  /// Writes are blocked after a round with at most this many changes, or after the last round.
  private static final int FEW_CHANGES = 32;

  private static final int ROUNDS_MAX = 10;

  private record Key(RecordKind kind, String id) {}

  private final Backend from;
  private final Backend to;
  private final Clock clock;
  private final Runnable followPins;
  private final LedgerRecords ledger;
  private final @Nullable ChangeWatch watch;

  /// The [#usageRevision] before the usage of all owners was copied.
  private String copiedRevision = "";

  /// @param followPins replicates the changes of pins, whose feed could expire during a long copy
  RecordCopy(Backend from, Backend to, Clock clock, Runnable followPins) {
    this.from = from;
    this.to = to;
    this.clock = clock;
    this.followPins = followPins;
    this.ledger = new LedgerRecords(from.registry());
    this.watch = from.pins().watchChanges();
  }

  /// Compares all records and all usage, and copies the differences.
  void copyAll() {
    for (RecordKind kind : RecordKind.values()) {
      if (kind.isExported()) {
        compare(kind, from.registry(), to.registry());
        // The target keeps the events of its own past.
        if (kind != RecordKind.AUDIT) {
          compare(kind, to.registry(), from.registry());
        }
      }
    }
    copyAllUsage();
  }

  /// Copies each record that `listed` has, unless `other` has the same.
  private void compare(RecordKind kind, Registry listed, Registry other) {
    String token = null;
    while (true) {
      Registry.Page page = kind.scan(listed, KeyRange.ALL, token);
      Map<String, byte[]> others =
          page.records().isEmpty() || kind.isScattered()
              ? Map.of()
              : kind.scan(other, KeyRange.ALL, token).records();
      copy(
          page.records().entrySet().stream()
              .filter(record -> !Arrays.equals(record.getValue(), others.get(record.getKey())))
              .map(record -> new Key(kind, record.getKey()))
              .toList());
      token = page.next();
      if (token == null) {
        return;
      }
      copyChanges();
    }
  }

  private void copyAllUsage() {
    copiedRevision = usageRevision();
    int[] accounts = ledger.numbers();
    for (int first = 0; first < accounts.length; first += Registry.PAGE) {
      copyUsage(
          Arrays.copyOfRange(accounts, first, Math.min(accounts.length, first + Registry.PAGE)));
      copyChanges();
    }
  }

  /// A recount or a correction of the clock changes the usage without a command.
  private String usageRevision() {
    return ledger.revision() + " " + from.pins().usage().isComplete();
  }

  /// Copies changes until few are left.
  void catchUp() {
    int rounds = 1;
    while (copyChanges() > FEW_CHANGES && rounds < ROUNDS_MAX) {
      rounds++;
    }
  }

  /// Completes the copy. Writes must be blocked.
  void finish() {
    if (watch == null) {
      copyAll();
      return;
    }
    copyChanges();
    if (!usageRevision().equals(copiedRevision)) {
      copyAllUsage();
    }
  }

  /// Returns the number of changed records and accounts.
  private int copyChanges() {
    followPins.run();
    if (watch == null) {
      return 0;
    }
    Set<Key> records = new HashSet<>();
    Set<Integer> accounts = new HashSet<>();
    watch.drain(
        (name, id) -> {
          RecordKind kind = EXPORTED.get(name);
          if (kind != null) {
            records.add(new Key(kind, id));
          }
        },
        accounts::add);
    copy(List.copyOf(records));
    copyUsage(accounts.stream().mapToInt(Integer::intValue).toArray());
    return records.size() + accounts.size();
  }

  /// Gives the target the current value of each record, or removes the record.
  private void copy(List<Key> keys) {
    ConcurrentWrites.runAll(
        keys.stream().<Runnable>map(key -> () -> copy(key.kind, key.id)).toList());
  }

  private void copy(RecordKind kind, String id) {
    byte[] json = kind.get(from.registry(), id);
    if (json == null) {
      kind.remove(to.registry(), id);
    } else if (!Arrays.equals(json, kind.get(to.registry(), id))) {
      kind.put(to.registry(), id, json);
    }
  }

  private void copyUsage(int[] accounts) {
    ledger.forEachOpenChange(
        from.pins(), accounts, UsageChange.dayOf(clock.instant()), to.pins().usage()::install);
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
    }
  }
}
