package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.ClockSetbacks;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.ChangeHistory;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.service.RestoreMark;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the changes of a keyspace while this server holds the lease for that. The other servers
/// only read the progress.
///
/// One thread runs the steps; any thread may read the head.
public final class ChangeArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeArchiver.class);

  private final ChangeHistory history;
  private final ChangeArchive changes;
  private final ClockSetbacks setbacks;
  private final ExportWriter owner;
  private final ExportWriter lease;
  private ExportWriter.@Nullable Turn turn;
  private volatile ChangeArchive.@Nullable Head head;

  public ChangeArchiver(
      ChangeHistory history, Archive archive, String holder, Duration lease, Clock clock) {
    this.history = history;
    this.setbacks = new ClockSetbacks(archive, clock);
    this.changes = new ChangeArchive(archive);
    this.owner = new ExportWriter(archive, holder, lease, clock);
    this.lease = new ExportWriter(archive.within("change-writer"), holder, lease, clock);
  }

  /// Returns the progress as of the last step, or null if nothing is archived.
  public ChangeArchive.@Nullable Head head() {
    return head;
  }

  /// Archives all settled changes. A server that fails releases the lease to the others.
  public void step(Backend store) throws IOException {
    String database = store.pins().history();
    boolean archived = false;
    try {
      owner.claim(database);
      head = changes.head();
      ExportWriter.Turn held = turn == null ? lease.takeTurn(database) : turn;
      if (turn == null) {
        LOG.info("this server is now archiving the changes of the keyspace");
      }
      turn = held;
      catchUp(held, new RestoreMark(store.registry()).last());
      archived = true;
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      LOG.debug("another server is archiving the changes");
    } finally {
      if (!archived) {
        release();
      }
    }
  }

  private void catchUp(ExportWriter.Turn held, RestoreMark.@Nullable Restore restore)
      throws IOException {
    long target = history.settled();
    setbacks.note(ChangeArchive.timeOf(target));
    ChangeArchive.Head known = head;
    // A restored snapshot keeps the identity of its keyspace, but has undone archived changes.
    long restored = restore == null ? 0 : ChangeArchive.numberOf(restore.moment());
    ChangeArchive.Head at =
        known == null || known.origin() < restored ? changes.restart(target) : known;
    try {
      while (at.covered() < target) {
        held.requireHeld();
        at = changes.append(at, target, (after, sink) -> history.read(after, target, sink));
        head = at;
      }
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        throw e;
      }
      LOG.warn(
          "the changes after {} can no longer be archived: {}; a full backup follows",
          ChangeArchive.timeOf(at.covered()),
          e.problem().message());
      at = changes.restart(history.settled());
    }
    head = at;
  }

  public void release() {
    ExportWriter.Turn held = turn;
    turn = null;
    if (held != null) {
      held.close();
    }
  }
}
