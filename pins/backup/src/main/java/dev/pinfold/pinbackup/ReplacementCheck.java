package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.documents.Database;
import dev.pinfold.pins.service.RestoreMark;
import java.util.HexFormat;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Declares a restored copy the replacement if it has acquired the original's archive. It runs
/// after each round of archiving, on that thread.
public final class ReplacementCheck implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacementCheck.class);

  private final RestoreMark mark;
  private final Database database;
  private final Archive archive;
  private boolean checked;

  public ReplacementCheck(RestoreMark mark, Database database, Archive archive) {
    this.mark = mark;
    this.database = database;
    this.archive = archive;
  }

  @Override
  public void run() {
    if (!checked && mark.isCopy() && isOriginalArchive()) {
      mark.declareReplacement();
      LOG.info("acquired the original's archive; webhooks and feeds resume");
    }
    checked = true;
  }

  /// An archive that the copy has started itself has nothing from before the restore.
  private boolean isOriginalArchive() {
    RestoreMark.Restore restore = Objects.requireNonNull(mark.last());
    String own = HexFormat.of().toHexDigits(Objects.requireNonNull(database.journalEnd()).branch());
    return archive.timeline().stretches().stream()
        .anyMatch(
            window -> !window.branch().equals(own) && !window.from().isAfter(restore.moment()));
  }
}
