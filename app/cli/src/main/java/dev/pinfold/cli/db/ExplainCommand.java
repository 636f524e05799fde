package dev.pinfold.cli.db;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.value.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold db explain`.
@Command(
    name = "explain",
    description = "Shows the plan and locks of a query, or the locks of a write.",
    footer = {
      "",
      "Examples:",
      "  pinfold db explain pins '{\"meta.kind\": \"bloom\"}'",
      "  pinfold db explain pins --set p1:meta.size       locks to set a path",
      "  pinfold db explain pins --put p1                 locks to put a document",
      "  pinfold db explain pins --rm p1:meta             locks to remove a path",
      "  pinfold db explain pins --rm p1                  locks to remove a document"
    })
final class ExplainCommand extends DatabaseAction {

  @Mixin QueryOptions asked = new QueryOptions();

  @ArgGroup @Nullable Write write;

  /// A write to explain instead of a query.
  static final class Write {
    @Option(
        names = "--set",
        required = true,
        paramLabel = "ID:PATH",
        description = "Explain setting this path.")
    @Nullable String set;

    @Option(
        names = "--put",
        required = true,
        paramLabel = "ID",
        description = "Explain putting this document.")
    @Nullable String put;

    @Option(
        names = "--rm",
        required = true,
        paramLabel = "ID[:PATH]",
        description =
            "Explain removing this document or path. If the ID contains a colon, add a trailing"
                + " colon.")
    @Nullable String remove;

    /// Declares what the write accesses.
    ///
    /// @return whether the option value was valid
    boolean describe(Access access, String collection) {
      String whole = put;
      if (whole != null) {
        access.writes(collection, whole);
        return true;
      }
      String part = set != null ? set : remove == null ? "" : remove;
      int colon = part.lastIndexOf(':');
      if (colon < 0 && set != null) {
        return false;
      }
      String id = colon < 0 ? part : part.substring(0, colon);
      access.writes(
          collection, id, Path.parse(part.substring(colon < 0 ? part.length() : colon + 1)));
      return true;
    }
  }

  @Override
  ExitCode run(Database database) {
    Collection documents = existing(database, asked.collection);
    Access access = database.access();
    Output output = output();
    Write given = write;
    if (given == null) {
      Query query = asked.query();
      ExplanationText.print(documents.explain(query, false), output);
      access.finds(asked.collection, query.filter());
      if (!output.isJson()) {
        output.line("locks of the same query inside a transaction:");
      }
    } else if (!given.describe(access, asked.collection)) {
      throw common.usage("--set requires an ID and a path, such as p1:meta.size");
    }
    List<String> locks = access.explain();
    for (int i = 0; i < locks.size(); i++) {
      if (output.isJson()) {
        output.json(Json.object("lock", locks.get(i)));
      } else {
        output.line(String.format("%3d  %s", i + 1, locks.get(i)));
      }
    }
    return ExitCode.DONE;
  }
}
