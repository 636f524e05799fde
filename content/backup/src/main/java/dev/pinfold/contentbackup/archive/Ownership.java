package dev.pinfold.contentbackup.archive;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ArchiveOwner;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides what this server may do to the archive. Any server may read. The servers of the owning
/// store may add packs. They may delete only while one of them holds the archive's lease, and not
/// while unpins are held.
///
/// Thread-safe.
final class Ownership {

  /// The obstacle before the first check.
  static final String UNCHECKED = "the content backup has not been opened yet";

  private static final Duration LEASE = Duration.ofMinutes(1);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final String COPY =
      "this store is a restored copy, so it only reads the content backup. If it replaces the original, run: pinfold backup declare-replacement";
  private static final String FOREIGN =
      "the content backup belongs to another cluster, or to another copy of this one. If this cluster replaces it, run: pinfold backup content take-over";

  private static final String MISSING =
      "the destination has none of the packs of the content backup, so nothing is backed up or restored. Mount it, or correct backup.content.to. If the backup is lost, or the destination is new, run: pinfold backup content start-new --yes";

  /// @param leased whether the server has just confirmed its lease
  private record Report(boolean leased) {}

  private static final Ranges.Topic<Report> REPORTS =
      new Ranges.Topic<>("content-archive", Report.class);

  private final Ranges ranges;
  private final Archive archive;
  private final String location;
  private final Presence presence;
  private final ContentIndex index;
  private final ArchiveState state;
  private final RestoreMark mark;
  private final ArchiveOptions options;
  private final ArchiveOwner owner;

  /// Restarts after each check that reached the target.
  private final Interval checks;

  /// A server that needs no lease checks less often, because object stores bill each request.
  private final Interval checksWithoutLease;

  /// The role for which the last check ran.
  private boolean checkedAsCopy;

  private volatile boolean checkedAsMaintainer;

  private volatile @Nullable String obstacle = UNCHECKED;
  private volatile boolean leased;

  /// Runs from each confirmation of the lease, and is due long before the lease can end.
  private final Interval confirmation;

  Ownership(
      Archive archive,
      PackStore store,
      ContentIndex index,
      ArchiveState state,
      Services services,
      ArchiveOptions options) {
    this.location = store.location();
    this.presence = new Presence(store, index);
    this.index = index;
    this.archive = archive;
    this.state = state;
    this.mark = services.work().restoreMark();
    this.options = options;
    this.checks = new Interval(services.clock(), CHECK_INTERVAL);
    this.checksWithoutLease = new Interval(services.clock(), LEASE);
    this.confirmation = new Interval(services.clock(), CHECK_INTERVAL.multipliedBy(2));
    this.ranges = services.ranges();
    ranges.publish(REPORTS, () -> new Report(!confirmation.isDue()));
    long timeline = ByteBuffer.wrap(Sha256.of(options.identity() + restoreId())).getLong();
    this.owner =
        new ArchiveOwner(
            archive, options.identity(), timeline, options.server(), LEASE, services.clock());
  }

  /// Returns the id of the store's last restore, or an empty string.
  String restoreId() {
    RestoreMark.Restore last = mark.last();
    return last == null ? "" : last.id();
  }

  /// Returns the reason why this server may not add packs, or null if it may.
  @Nullable String obstacle() {
    if (presence.isMissing()) {
      return MISSING;
    }
    return mark.isCopy() ? COPY : obstacle;
  }

  /// Returns whether the last check found that the backup [has vanished][Presence].
  boolean isMissing() {
    return presence.isMissing();
  }

  /// Looks for the backup again, immediately before a write or before a pack is given up.
  ///
  /// @throws ProblemException `backup_not_ready`, `backup_unreachable`
  void requirePresent() {
    if (checkMissing(archive.database() != null)) {
      throw missing();
    }
  }

  static ProblemException missing() {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.BACKUP_NOT_READY, MISSING));
  }

  private boolean checkMissing(boolean claimed) {
    return presence.check(claimed && !isIndexReady(state.progress()), claimed);
  }

  /// Returns whether the index has caught up with this target, since the store's last restore.
  boolean isIndexReady(ArchiveState.Progress progress) {
    return progress.ready && isIndexOf(progress);
  }

  /// Returns whether the index is being built for this target, since the store's last restore.
  boolean isIndexOf(ArchiveState.Progress progress) {
    return progress.location.equals(location) && progress.restore.equals(restoreId());
  }

  /// Returns whether the last check allowed deletions.
  boolean mayDelete() {
    return (checkedAsMaintainer ? leased : ranges.others(REPORTS).stream().anyMatch(Report::leased))
        && obstacle() == null
        && !mark.holdsUnpins();
  }

  /// Checks the target again, immediately before a deletion.
  ///
  /// @throws ProblemException `backup_in_use`
  void requireDeletion() {
    check(checkedAsMaintainer);
    if (!mayDelete()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.BUSY,
              ErrorCodes.BACKUP_IN_USE,
              "this server has lost the lease of the content backup"));
    }
  }

  /// Repeats the check if it is due.
  ///
  /// @param maintainer whether this server needs the archive's lease
  void refresh(boolean maintainer) {
    if (isDue(maintainer)) {
      check(maintainer);
    }
  }

  private synchronized boolean isDue(boolean maintainer) {
    return maintainer != checkedAsMaintainer
        || mark.isCopy() != checkedAsCopy
        || (checks.isDue() && (maintainer || obstacle() != null || checksWithoutLease.isDue()));
  }

  private synchronized void check(boolean maintainer) {
    boolean wasLeased = leased;
    leased = false;
    checks.expire();
    checksWithoutLease.expire();
    checkedAsMaintainer = maintainer;
    checkedAsCopy = mark.isCopy();
    boolean readable = false;
    try {
      // This read also rejects a wrong key, with which the archive would look empty.
      String database = archive.database();
      readable = database != null;
      if (checkMissing(readable)) {
        obstacle = MISSING;
      } else if (checkedAsCopy || (database != null && !database.equals(options.identity()))) {
        obstacle = checkedAsCopy ? COPY : FOREIGN;
      } else {
        if (database == null) {
          claim();
        }
        updateLease(maintainer, wasLeased);
        obstacle = null;
      }
    } catch (ProblemException e) {
      obstacle = obstacleFrom(e, readable);
    } finally {
      if (leased) {
        confirmation.restart();
      } else {
        confirmation.expire();
      }
    }
    checks.restart();
    checksWithoutLease.restart();
  }

  /// Claims an unused target, and distrusts the index, which may list content that is gone.
  private void claim() {
    state.changeProgress(progress -> progress.location = "");
    owner.claim();
  }

  private void updateLease(boolean maintainer, boolean wasLeased) {
    if (maintainer) {
      if (!owner.acquire()) {
        // An earlier backup may have returned in place of a new one.
        index.requestSync();
      }
      leased = true;
      return;
    }
    owner.requireAllowed();
    if (wasLeased) {
      owner.release();
    }
  }

  /// Interprets the failures after which the archive can still be read, and throws the others.
  private @Nullable String obstacleFrom(ProblemException e, boolean readable) {
    return switch (e.problem().code()) {
      // Adding packs is safe while the lease of a failed server runs out.
      case ErrorCodes.BACKUP_IN_USE -> null;
      case ErrorCodes.BACKUP_OF_ANOTHER_DATABASE, ErrorCodes.BACKUP_OF_ANOTHER_TIMELINE -> FOREIGN;
      case ErrorCodes.BACKUP_DAMAGED ->
          e.problem().message() + ". To write it again, run: pinfold backup content take-over";
      default -> {
        obstacle = e.problem().message();
        if (!readable) {
          throw e;
        }
        yield e.problem().message();
      }
    };
  }

  /// See [ContentArchive#takeOver].
  synchronized void takeOver() {
    if (mark.isCopy()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.BACKUP_OF_ANOTHER_TIMELINE,
              "a restored copy cannot take over the content backup; only a replacement can"));
    }
    // The check throws for a wrong key, which must not overwrite the claim.
    check(checkedAsMaintainer);
    if (isMissing()) {
      throw missing();
    }
    if (obstacle != null) {
      owner.takeOver(() -> state.changeProgress(progress -> progress.location = ""));
      check(checkedAsMaintainer);
    }
  }

  /// See [ContentArchive#startNew].
  synchronized void startNew() {
    check(checkedAsMaintainer);
    if (mark.isCopy() || !isMissing()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.BACKUP_NOT_READY,
              "cannot start a new content backup: "
                  + (mark.isCopy() ? COPY : "the existing one is not missing")));
    }
    claim();
    check(checkedAsMaintainer);
  }

  synchronized void release() {
    confirmation.expire();
    if (leased) {
      leased = false;
      owner.release();
    }
  }
}
