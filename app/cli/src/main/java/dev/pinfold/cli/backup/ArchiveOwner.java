package dev.pinfold.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.Archive;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.command.NextStep;
import org.jspecify.annotations.Nullable;

/// Compares the database id in an archive with that of a server.
final class ArchiveOwner {

  private ArchiveOwner() {}

  /// Returns the id of a running server's database: null, or empty with the CQL store, if the
  /// server is of an earlier release.
  static @Nullable String idOf(ApiClient admin) {
    JsonNode id = StatusCommand.ask(admin).path("database");
    return id.isTextual() ? id.asText() : null;
  }

  /// Returns whether an id is that of a keyspace.
  static boolean isKeyspace(@Nullable String id) {
    return id != null && id.startsWith("cql-");
  }

  /// Fails if both ids are known and differ.
  ///
  /// @param next the advice for a mismatch
  /// @throws ProblemException `backup_of_another_database`
  static void require(Archive archive, @Nullable String server, String next) {
    String archived = archive.database();
    if (server != null && archived != null && !archived.equals(server)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
                  archive.location()
                      + " contains the backup of database "
                      + archived
                      + ", but the server has "
                      + (server.isEmpty() ? "the CQL store" : "database " + server))
              .with(NextStep.DETAIL, next));
    }
  }
}
