package dev.pinfold.pinbackup;

import dev.pinfold.backup.ExportJob;
import dev.pinfold.cql.pins.ChangeHistory;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.state.BackupLines;
import java.time.Clock;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Divides a full backup into token ranges of pins, and a last part with all other data.
record KeyspaceContent(Supplier<Backend> store, ChangeHistory history, Clock clock)
    implements ExportJob.Content {
  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceContent.class);
  private static final long PINS_PER_RANGE = 50_000;
  private static final int RANGES_MIN = 4;
  private static final int RANGES_MAX = 4_096;

  static int parts(long pins) {
    return Math.clamp(pins / PINS_PER_RANGE, RANGES_MIN, RANGES_MAX) + 1;
  }

  @Override
  public byte[] header(ExportJob.Plan plan, Instant ended) {
    return BackupLines.header(ended, plan.pins());
  }

  @Override
  public long part(ExportJob.Plan plan, int part, Consumer<byte[]> sink) {
    LOG.atInfo()
        .addKeyValue("part", (part + 1) + "/" + plan.parts())
        .log("writing a part of the keyspace backup");
    int ranges = plan.parts() - 1;
    if (part < ranges) {
      // The change of a pin may be numbered after the end of the backup, or be archived as a delta.
      // The backup therefore needs a state from before it.
      long start = Math.max(plan.change(), history.settled());
      BackupLines.pins(store.get(), part, ranges, sink, cid -> history.writePin(cid, start, sink));
    } else {
      BackupLines.records(store.get(), clock, sink);
    }
    return Math.max(plan.change(), history.settled());
  }

  @Override
  public byte[] trailer(long lines) {
    return BackupLines.trailer(lines);
  }
}
