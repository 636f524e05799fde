package dev.pinfold.pins.state;

import dev.pinfold.model.RequestId;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.LedgerRecords;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes the lines of a keyspace backup for [StateImport]: its parts, and the changes that follow
/// them. Each result ends with a line break.
public final class BackupLines {
  private static final int READ_ATTEMPTS = 5;

  private BackupLines() {}

  /// Returns the first line of a backup that restores the state at a time.
  public static byte[] header(Instant at, long pins) {
    return bytes(StateLine.of(new StateLine.Begin(StateLine.BACKUP_FORMAT, at, "cql", pins)));
  }

  public static byte[] trailer(long lines) {
    return bytes(StateLine.of(new StateLine.End(lines)));
  }

  /// Writes a range's share of the scattered records. The first range also gets all other records,
  /// and the operations.
  public static void records(Backend from, KeyRange range, Consumer<byte[]> sink) {
    StateExport export = new StateExport(from, sink);
    if (range.index() == 0) {
      export.operations();
    }
    for (RecordKind kind : RecordKind.values()) {
      if (kind.isExported() && (kind.isScattered() || range.index() == 0)) {
        export.records(kind, kind.isScattered() ? range : KeyRange.ALL);
      }
    }
  }

  /// Writes the usage of open days for the owners of a range.
  public static void usage(Backend from, KeyRange range, Clock clock, Consumer<byte[]> sink) {
    LedgerRecords ledger = new LedgerRecords(from.registry());
    LedgerRecords.Progress progress = ledger.progress();
    LocalDate first = progress == null ? UsageChange.dayOf(clock.instant()) : progress.firstOpen();
    for (int owner : ledger.numbers()) {
      if (range.containsOwner(owner)) {
        sink.accept(
            usage(UsageReplay.READING, owner, read(from.pins().usage(), owner, first, clock)));
      }
    }
  }

  private static UsageReplay.Reading read(
      UsageCounters counters, int owner, LocalDate first, Clock clock) {
    for (int attempt = 1; ; attempt++) {
      Instant at = clock.instant();
      UsageCounters.Reading reading = counters.read(owner, first, UsageChange.dayOf(at));
      if (reading.consistent() || attempt == READ_ATTEMPTS) {
        return new UsageReplay.Reading(
            at,
            counters.isComplete() ? reading.current() : null,
            first.toEpochDay(),
            reading.changes());
      }
    }
  }

  public static byte[] pin(PinImage image) {
    return bytes(StateLine.of(image));
  }

  /// Encodes a change of the version `base` of a pin.
  ///
  /// @param changed the pin after the change, which lists only new, edited and leading requests
  public static byte[] delta(long base, PinImage changed, List<RequestId> removed) {
    return bytes(StateLine.of(new PinDelta(base, changed, removed)));
  }

  public static byte[] operation(PastOperation operation) {
    return bytes(StateLine.of(operation));
  }

  /// Encodes the new value of a registry record, or its removal if `json` is null.
  public static byte[] record(String kind, String id, byte @Nullable [] json) {
    return bytes(
        StateLine.of(
            new StateLine.Small(
                kind, id, json == null ? StateJson.MAPPER.nullNode() : StateExport.tree(json))));
  }

  /// Encodes the effect of a change on the usage of an owner or an account.
  public static byte[] charge(int owner, Instant at, Usage difference) {
    return usage(UsageReplay.CHARGE, owner, new UsageReplay.Charge(at, difference));
  }

  private static byte[] usage(String kind, int owner, Record value) {
    return bytes(
        StateLine.of(
            new StateLine.Small(
                kind, Integer.toString(owner), StateJson.MAPPER.valueToTree(value))));
  }

  private static byte[] bytes(StateLine line) {
    byte[] json = StateJson.write(line);
    byte[] bytes = Arrays.copyOf(json, json.length + 1);
    bytes[json.length] = '\n';
    return bytes;
  }
}
