package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Moment;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.state.BackupLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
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

  /// Opens the lines for [dev.pinfold.pins.state.StateImport].
  public InputStream open(Archive archive) throws IOException {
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
                  new ChangeArchive(archive)
                      .open(
                          ChangeArchive.numberOf(export.ended()), ChangeArchive.numberOf(time)))));
    } catch (IOException | RuntimeException e) {
      full.close();
      throw e;
    }
  }
}
