package dev.pinfold.http.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The continuous backup of the server's database, if it has one.
public interface Backups {

  /// How it is. Asks nothing of the archive, and does not block.
  Status status();

  /// Has it verified as soon as can be.
  ///
  /// @return the number that [Status#verifications] has when that has ended
  /// @throws dev.pinfold.base.ProblemException `backup_not_ready`
  long verify();

  /// How a backup is.
  ///
  /// @param to where it is
  /// @param commit the last one that the archive has; 0 while this server is not its writer
  /// @param lag for how long the archive may have lacked something
  /// @param base the moment of the base that leads to that commit; null if none does
  /// @param verified the last verification that passed; null if none has
  /// @param verifications how many have ended since the start, passed or not
  /// @param alerts what needs somebody, by names that are never changed
  record Status(
      String to,
      boolean encrypted,
      long commit,
      Duration lag,
      @Nullable Instant base,
      @Nullable Verified verified,
      long verifications,
      Map<String, String> alerts) {}

  /// A verification that passed.
  ///
  /// @param at when it ended
  /// @param commit the last one that was restored and compared
  record Verified(Instant at, long commit, long documents) {}
}
