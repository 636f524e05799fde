package dev.pinfold.node.backup;

import dev.pinfold.backup.ExportJob;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.state.BackupLines;
import java.time.Clock;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Divides a full backup into token ranges of pins, and a last part with all other data.
record KeyspaceContent(Supplier<Backend> store, Clock clock) implements ExportJob.Content {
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
  public void part(ExportJob.Plan plan, int part, Consumer<byte[]> sink) {
    LOG.atInfo()
        .addKeyValue("part", (part + 1) + "/" + plan.parts())
        .log("writing a part of the keyspace backup");
    int ranges = plan.parts() - 1;
    if (part < ranges) {
      BackupLines.pins(store.get(), part, ranges, sink);
    } else {
      BackupLines.records(store.get(), clock, sink);
    }
  }

  @Override
  public byte[] trailer(long lines) {
    return BackupLines.trailer(lines);
  }
}
