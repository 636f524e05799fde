package dev.pinfold.pinbackup;

import dev.pinfold.backup.ExportJob;
import dev.pinfold.backup.ExportParts;
import dev.pinfold.cql.pins.ChangeHistory;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.state.BackupLines;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Divides a full backup into key ranges.
record KeyspaceContent(Supplier<Backend> store, ChangeHistory history, Clock clock)
    implements ExportJob.Content {
  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceContent.class);
  private static final long PINS_PER_PART = 25_000;
  private static final int PARTS_MIN = 4;

  /// Returns a power of two.
  static int parts(long pins) {
    return Integer.highestOneBit(
        Math.clamp(pins / PINS_PER_PART, PARTS_MIN, 1 << KeyRange.LEASED_LEVEL_MAX));
  }

  @Override
  public long write(
      ExportJob.Plan plan, int part, ExportParts.Section section, Consumer<byte[]> sink) {
    KeyRange range = new KeyRange(Integer.numberOfTrailingZeros(plan.parts()), part);
    switch (section) {
      case PINS -> {
        LOG.atInfo()
            .addKeyValue("part", (part + 1) + "/" + plan.parts())
            .log("writing a part of the keyspace backup");
        store.get().pins().awaitSettled();
        history.writePins(range, Math.max(plan.change(), history.settled()), sink);
      }
      case RECORDS -> BackupLines.records(store.get(), range, sink);
      case USAGE -> BackupLines.usage(store.get(), range, clock, sink);
    }
    return Math.max(plan.change(), history.settled());
  }
}
