package dev.pinfold.cli.db;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterParser;
import dev.pinfold.files.ExtendedJson;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Commands that change whole collections.
final class CollectionCommands {

  private CollectionCommands() {}

  /// `pinfold db drop`.
  @Command(
      name = "drop",
      description = "Drops a collection, or deletes the documents that match a filter.",
      footer = {
        "",
        "Examples:",
        "  pinfold db drop fruit '{\"colour\": \"red\"}'     matching documents",
        "  pinfold db drop fruit '{}'                    all documents; keep indexes",
        "  pinfold db drop fruit                         the collection and its indexes",
        "The inferred schema is reset when a collection becomes empty."
      })
  static final class Drop extends DatabaseAction {

    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    String collection = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "FILTER",
        description = "The documents to delete, in the filter syntax of find.")
    @Nullable String filter;

    @Override
    ExitCode run(Database database) {
      Filter wanted = filter == null ? null : FilterParser.parse(ExtendedJson.inFilter(filter));
      Collection documents = existing(database, collection);
      long deleted = documents.count();
      if (wanted == null) {
        documents.drop();
      } else {
        try (Progress progress = output().progress("documents", deleted)) {
          deleted = documents.deleteAll(wanted, progress::at);
        }
      }
      Output output = output();
      if (output.isJson()) {
        output.json(Json.object("collection", collection, "deleted", deleted));
      }
      output.note(deleted + " documents deleted");
      return ExitCode.DONE;
    }
  }

  /// `pinfold db rename`.
  @Command(
      name = "rename",
      description = "Renames a collection.",
      footer = {"", "Example:", "  pinfold db rename fruit fruits"})
  static final class Rename extends DatabaseAction {

    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    String collection = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The new name.")
    String name = "";

    @Override
    ExitCode run(Database database) {
      existing(database, collection).rename(name);
      if (output().isJson()) {
        output().json(Json.object("collection", name, "was", collection));
      }
      return ExitCode.DONE;
    }
  }
}
