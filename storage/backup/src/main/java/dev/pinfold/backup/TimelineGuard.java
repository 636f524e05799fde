package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of a database from taking over the archive of the running original.
///
/// A copy has the original's id but its own timeline. So does a restored database that replaces a
/// lost one, which must continue in the archive. The difference is that a lost writer does not
/// renew its lease. A timeline that sees another timeline renew or release the lease is therefore
/// barred, by the object `barred/TIMELINE`, until an operator allows it.
///
/// Not thread-safe.
public final class TimelineGuard {

  private static final String FOLDER = "barred";
  private static final String IN_HOLDER = ", branch ";

  private final Archive archive;
  private final String timeline;

  /// The grant of another timeline that the previous check saw.
  private Lease.@Nullable Grant seen;

  TimelineGuard(Archive archive, long timeline) {
    this.archive = archive;
    this.timeline = HexFormat.of().toHexDigits(timeline);
  }

  /// Returns a writer's name in the lease. Only a restart of the same database has the same name.
  String holder(String writer) {
    return writer + IN_HOLDER + timeline;
  }

  /// Checks that this timeline may acquire the lease.
  ///
  /// @param current the last grant, or null if the archive has none
  /// @throws ProblemException `backup_of_another_timeline`
  void check(Lease.@Nullable Grant current) {
    String name = FOLDER + "/" + timeline;
    Lease.Grant before = seen;
    seen = null;
    if (archive.exists(name)) {
      throw barred();
    }
    if (current != null
        && current.holder().contains(IN_HOLDER)
        && !current.holder().endsWith(timeline)) {
      seen = current;
      if (before != null && current.supersedes(before)) {
        archive.put(name, new byte[0]);
        throw barred();
      }
    }
  }

  private ProblemException barred() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.BACKUP_OF_ANOTHER_TIMELINE,
            "another server is writing, or has written, a different copy of this database to "
                + archive.location()
                + ". If this server is a test copy, remove its backup.to. If it replaces the other"
                + " server, stop that one and run: pinfold backup allow-timeline "
                + timeline));
  }

  /// Allows a barred timeline to write to the archive once the lease is free.
  ///
  /// @param timeline the timeline id, as 16 hexadecimal digits
  /// @return false if the timeline was not barred
  public static boolean allow(Archive archive, String timeline) {
    String name = FOLDER + "/" + timeline;
    if (!archive.exists(name)) {
      return false;
    }
    archive.delete(List.of(name));
    return true;
  }
}
