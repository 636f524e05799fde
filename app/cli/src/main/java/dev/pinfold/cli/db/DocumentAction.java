package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/// Base class of commands that operate on one document.
abstract class DocumentAction extends DatabaseAction {

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  String collection = "";

  @Parameters(index = "1", paramLabel = "ID", description = "The document ID.")
  String id = "";

  /// Creates the error for a missing document or, if `path` is given, a missing path.
  final ProblemException notFound(@Nullable String path) {
    Problem problem =
        path == null
            ? Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.DOCUMENT_NOT_FOUND,
                "collection " + collection + " has no document \"" + id + "\"")
            : Problem.of(
                    Problem.Kind.NOT_FOUND,
                    ErrorCodes.PATH_NOT_FOUND,
                    "path "
                        + path
                        + " not found in document \""
                        + id
                        + "\" of collection "
                        + collection)
                .with("path", path);
    return new ProblemException(problem.with("collection", collection).with("id", id));
  }
}
