package dev.pinfold.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The continuous backup of the server's database, if it has one.
public interface Backups {

  /// Returns the backup status without blocking or contacting the archive.
  Status status();

  /// Returns the status of the documents' backup, or null if the server has no documents. Its
  /// alerts and verifications are also part of [#status].
  default @Nullable Status documents() {
    return null;
  }

  /// Requests a verification as soon as possible.
  /// @return the value of [Status#verifications] once that verification has finished
  /// @throws dev.pinfold.base.ProblemException `backup_not_ready`
  long verify();

  /// The status of the backup.
  /// @param to the destination
  /// @param commit the last archived commit; 0 while this server is not the archive's writer
  /// @param lag an upper bound on the age of the oldest unarchived change
  /// @param base the time of the base backup needed to restore that commit; null if it has no base
  /// @param verified the last successful verification, or null
  /// @param verifications the number of verifications finished since startup, successful or not
  /// @param alerts the messages of firing alerts, by stable name
  record Status(
      String to,
      boolean encrypted,
      long commit,
      Duration lag,
      @Nullable Instant base,
      @Nullable Verified verified,
      long verifications,
      Map<String, String> alerts) {}

  /// A successful verification.
  /// @param at its completion time
  /// @param commit the last commit that was restored and compared
  record Verified(Instant at, long commit, long documents) {}
}
