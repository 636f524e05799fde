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

  /// Returns the id of a running server's database.
  ///
  /// @throws ProblemException `other_version`
  static String idOf(ApiClient admin) {
    JsonNode id = StatusCommand.ask(admin).path("database");
    if (id.asText("").isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.OTHER_VERSION,
                  "the server is older than release 1.0.0")
              .with(NextStep.DETAIL, "upgrade the servers first"));
    }
    return id.asText();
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
                      + ", but the server has database "
                      + server)
              .with(NextStep.DETAIL, next));
    }
  }
}
