package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.ContentBackup.Backlog;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.Objects;

/// The record of the export planner's lease, which publishes its backlog to the other servers. An
/// empty string stands for null.
///
/// @param stamp the holder's name, a slash, and a number that changes with each write
/// @param timeline with `position` and `scan`, a hint for the next holder, which makes a full pass
///     in any case
record PlannerRecord(
    String stamp,
    String timeline,
    long position,
    String scan,
    long pins,
    long bytes,
    String oldest,
    String progressed,
    boolean scanning,
    long withoutExporter,
    long unverifiable,
    String error,
    String writeError,
    String unverifiableReason)
    implements Lease.Held {

  static final RecordTable<PlannerRecord> TABLE =
      RecordTable.of(RecordKind.CONTENT_PLANNER, PlannerRecord.class);

  static final PlannerRecord NONE =
      new PlannerRecord("", "", -1, "", 0, 0, "", "", true, 0, 0, "", "", "");

  static PlannerRecord of(String stamp, ExportFinder.Progress progress, Backlog backlog) {
    return new PlannerRecord(
        stamp,
        progress.timeline(),
        progress.position(),
        progress.scan(),
        backlog.pins(),
        backlog.bytes(),
        Objects.toString(backlog.oldest(), ""),
        Objects.toString(backlog.progressed(), ""),
        backlog.scanning(),
        backlog.withoutExporter(),
        backlog.unverifiable(),
        Objects.toString(backlog.lastError(), ""),
        Objects.toString(backlog.writeError(), ""),
        Objects.toString(backlog.unverifiableReason(), ""));
  }

  @Override
  public String holder() {
    return stamp.substring(0, Math.max(0, stamp.indexOf('/')));
  }

  ExportFinder.Progress progress() {
    return new ExportFinder.Progress(timeline, position, scan);
  }

  Backlog backlog() {
    return new Backlog(
        pins,
        bytes,
        oldest.isEmpty() ? null : Instant.parse(oldest),
        progressed.isEmpty() ? null : Instant.parse(progressed),
        scanning,
        withoutExporter,
        unverifiable,
        error.isEmpty() ? null : error,
        writeError.isEmpty() ? null : writeError,
        unverifiableReason.isEmpty() ? null : unverifiableReason);
  }
}
