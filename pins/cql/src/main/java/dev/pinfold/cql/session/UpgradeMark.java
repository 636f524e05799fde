package dev.pinfold.cql.session;

import java.time.Instant;
import java.util.UUID;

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
  /// @throws dev.pinfold.base.ProblemException if the outcome is unknown
  public static void set(Cql cql) {
    Instant now = Instant.now();
    cql.decide(cql.prepare(INSERT).bind(VERSION, UUID.randomUUID(), now, now)).orThrow();
  }
}
