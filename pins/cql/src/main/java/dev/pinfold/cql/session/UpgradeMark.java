package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.Row;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Schema 3, which has the tables of schema 2 and keeps release 1.0.0 from starting. `cql apply`
/// does not record it, because that release must be able to restart during a rolling upgrade.
public final class UpgradeMark {

  /// The newest schema version that this program opens.
  public static final int VERSION = 3;

  /// The table of the schema versions.
  public static final String TABLE = "schema_version";

  private static final String INSERT =
      "INSERT INTO "
          + TABLE
          + " (id, version, holder, lease, done) VALUES (0, ?, ?, ?, ?) IF NOT EXISTS";

  private UpgradeMark() {}

  /// Records the version. Idempotent.
  ///
  /// @param notice the time until the [#switchTime]
  /// @throws dev.pinfold.base.ProblemException if the outcome is unknown
  public static void set(Cql cql, Duration notice) {
    Instant now = Instant.now();
    cql.decide(cql.prepare(INSERT).bind(VERSION, UUID.randomUUID(), now.plus(notice), now))
        .orThrow();
  }

  /// Returns the time from which all servers store new records where release 1.0.0 would not find
  /// them, or null if the version is not recorded.
  public static @Nullable Instant switchTime(Cql cql) {
    Row row =
        cql.serial(
            cql.prepare("SELECT lease FROM " + TABLE + " WHERE id = 0 AND version = ?")
                .bind(VERSION));
    return row == null ? null : row.getInstant("lease");
  }
}
