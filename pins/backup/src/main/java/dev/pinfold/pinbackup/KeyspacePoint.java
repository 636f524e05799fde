package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportParts;
import dev.pinfold.backup.Moment;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.state.BackupLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A restore point of a keyspace: a full backup, and the archived changes up to a time.
public record KeyspacePoint(Export export, Instant time) {
  /// Returns the latest point up to `moment` that a full backup can reach.
  ///
  /// @param warnings receives a message if changes before `moment` are unavailable
  public static KeyspacePoint after(
      Export export, Archive archive, Moment moment, Consumer<String> warnings) {
    return new KeyspacePoint(export, new ChangeArchive(archive).reach(export, moment, warnings));
  }

  /// Returns the point for a test restore, which must not skip damaged changes.
  ///
  /// @throws ProblemException `backup_damaged`
  public static KeyspacePoint toVerify(Export export, Archive archive, Moment moment) {
    return after(
        export,
        archive,
        moment,
        warning -> {
          throw new ProblemException(
              Problem.of(Problem.Kind.CORRUPT, ErrorCodes.BACKUP_DAMAGED, warning));
        });
  }

  /// Returns the time up to which archived changes continue a full backup, without reading them.
  public static Instant latest(Export export, ChangeArchive.@Nullable Head head) {
    return head == null || head.origin() > export.change()
        ? export.ended()
        : ChangeArchive.timeOf(head.covered());
  }

  /// Returns the time up to which every change is included.
  public Instant complete() {
    return time.equals(export.ended()) ? export.began() : time;
  }

  /// Returns the change number up to which every change is included.
  public long change() {
    return time.equals(export.ended()) ? export.change() : ChangeArchive.numberOf(time);
  }

  /// Opens the lines for [dev.pinfold.pins.state.StateImport].
  public InputStream open(Archive archive) throws IOException {
    return open(archive, Share.WHOLE);
  }

  /// Opens the parts that one machine restores, followed by all changes.
  ///
  /// @throws ProblemException `usage` if the backup cannot be divided
  public InputStream open(Archive archive, Share share) throws IOException {
    return open(archive, share, share::contains);
  }

  /// Opens lines that include all records, and may lack pins.
  public InputStream openRecords(Archive archive) throws IOException {
    return open(archive, Share.WHOLE, (_, _) -> false);
  }

  private InputStream open(Archive archive, Share share, BiPredicate<Integer, Integer> withPins)
      throws IOException {
    ExportParts parts = ExportParts.of(archive, export);
    if (parts == null && !share.isWhole()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.USAGE,
              "the backup of "
                  + export.ended()
                  + " was written by release 1.0.0 or earlier: restore it on one machine, without --share"));
    }
    if (parts == null) {
      return openStream(archive);
    }
    List<InputStream> streams = new ArrayList<>();
    streams.add(new ByteArrayInputStream(BackupLines.header(time, export.pins())));
    long lines = 1;
    for (ExportParts.Section section : ExportParts.Section.values()) {
      IntPredicate own =
          switch (section) {
            case PINS -> part -> withPins.test(part, parts.plan().parts());
            case RECORDS -> part -> share.contains(part, parts.plan().parts());
            // Like the changes, it is divided by the import.
            case USAGE -> _ -> true;
          };
      lines += parts.lines(section, own);
      streams.add(parts.open(section, own));
    }
    streams.add(new ByteArrayInputStream(BackupLines.trailer(lines)));
    InputStream during = parts.changes();
    try {
      streams.add(during);
      streams.add(laterChanges(archive));
      return new SequenceInputStream(Collections.enumeration(streams));
    } catch (RuntimeException e) {
      during.close();
      throw e;
    }
  }

  private InputStream laterChanges(Archive archive) {
    return new ChangeArchive(archive)
        .open(ChangeArchive.numberOf(export.ended()), ChangeArchive.numberOf(time));
  }

  /// Opens a backup without parts.
  private InputStream openStream(Archive archive) throws IOException {
    InputStream full = export.open(archive);
    if (time.equals(export.ended())) {
      return full;
    }
    try {
      // The header names the restore point, so it is replaced.
      int skipped;
      do {
        skipped = full.read();
      } while (skipped >= 0 && skipped != '\n');
      return new SequenceInputStream(
          Collections.enumeration(
              List.of(
                  new ByteArrayInputStream(BackupLines.header(time, export.pins())),
                  full,
                  laterChanges(archive))));
    } catch (IOException | RuntimeException e) {
      full.close();
      throw e;
    }
  }
}
