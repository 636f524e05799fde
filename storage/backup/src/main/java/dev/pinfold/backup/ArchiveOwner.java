package dev.pinfold.backup;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;

/// Applies the ownership checks of an [Archive] for a writer that defines its own objects: the
/// database's claim, the [Lease] and the [TimelineGuard].
///
/// Not thread-safe.
public final class ArchiveOwner {

  private final Archive archive;
  private final String database;
  private final long timeline;
  private final TimelineGuard guard;
  private final String holder;
  private final Lease lease;

  /// @param timeline distinguishes the restored copies of a database
  /// @param writer the name in the lease, which is the same after a restart
  /// @param length the duration of the lease
  public ArchiveOwner(
      Archive archive,
      String database,
      long timeline,
      String writer,
      Duration length,
      InstantSource clock) {
    this.archive = archive;
    this.database = database;
    this.timeline = timeline;
    this.guard = new TimelineGuard(archive, timeline);
    this.holder = guard.holder(writer);
    this.lease = new Lease(archive, holder, length, clock);
  }

  /// Assigns an unused archive to the database.
  ///
  /// @throws ProblemException `backup_of_another_database`, `backup_target_unsuitable`
  public void claim() {
    archive.claim(database);
  }

  /// Checks that this timeline is not barred, without acquiring the lease.
  ///
  /// @throws ProblemException `backup_of_another_timeline`
  public void requireAllowed() {
    guard.check(null);
  }

  /// Acquires the lease, or renews it if necessary. The last holder keeps the lease of a target
  /// that rejects writes, so that it can free space.
  ///
  /// @return false if the archive is not as this writer left it, as after a change of the mount
  /// @throws ProblemException `backup_in_use`, `backup_of_another_database`,
  ///   `backup_of_another_timeline`
  public boolean acquire() {

    try {
      return lease.keep(() -> {
        claim();
        guard.check(lease.current());
      });
    } catch (ProblemException e) {
      Lease.Grant last = e.problem().kind() == Problem.Kind.UNAVAILABLE ? lease.current() : null;
      if (last == null || !last.holder().equals(holder)) {
        throw e;
      }
      return true;
    }
  }

  /// Assigns the archive to this database, and allows this timeline.
  ///
  /// @param before runs before the archive changes
  /// @throws ProblemException `backup_in_use` until the former owner's lease has expired
  public void takeOver(Runnable before) {
    lease.requireNoOtherHolder();
    before.run();
    archive.reassign(database);
    TimelineGuard.allow(archive, HexFormat.of().toHexDigits(timeline));
  }

  /// Ends the lease early, so that the next writer need not wait.
  public void release() {
    lease.release();
  }
}
