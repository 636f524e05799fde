package dev.pinfold.volumes.offline;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import java.nio.file.Path;
import java.util.function.Function;

/// Opens the database of a stopped server, which may be standalone or a Raft member.
public final class OfflineDatabase {

  /// Keeps the whole journal. Only the server knows its limit, and applies it at its next start.
  private static final long JOURNAL_BYTES = 1L << 50;

  private OfflineDatabase() {}

  /// Opens a standalone database, and keeps the journal with which its backup continues.
  public static Database open(Path directory, DatabaseOptions options) {
    return Database.open(directory, options, journalBytes(directory));
  }

  private static long journalBytes(Path directory) {
    return Database.keepsJournal(directory) ? JOURNAL_BYTES : 0;
  }

  /// Like [#read(Path, DatabaseOptions, Function)], with the default options.
  public static <T> T read(Path directory, Function<Database, T> body) {
    return read(directory, DatabaseOptions.DEFAULT, body);
  }

  /// Runs a function that does not write to the database.
  ///
  /// @throws dev.pinfold.base.ProblemException `directory_in_use`, `database_not_found`
  public static <T> T read(Path directory, DatabaseOptions options, Function<Database, T> body) {
    if (Replica.isIn(directory) && Database.isIn(directory)) {
      try (Replica replica = new Replica(directory, options, journalBytes(directory))) {
        return body.apply(replica.reader());
      }
    }
    try (Database database = open(directory, options.existingOnly())) {
      return body.apply(database);
    }
  }
}
