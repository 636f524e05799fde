package dev.pinfold.cli.db;

import dev.pinfold.documents.DatabaseTransaction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold db put`.
@Command(
    name = "put",
    description = "Creates or replaces a document.",
    footer = {
      "",
      "Examples:",
      "  pinfold db put fruit apple '{\"colour\": \"red\"}'",
      "  pinfold db put fruit apple '{\"colour\": \"red\"}' --new     fail if it exists",
      "  curl … | pinfold db put fruit pear -"
    })
final class PutCommand extends WriteAction {

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "JSON",
      description = "The document, or - for standard input.")
  @Nullable String text;

  @Option(names = PutCommand.NEW, description = "Fail if the document already exists.")
  boolean isNew;

  /// The only option that is also allowed on a batch line.
  static final String NEW = "--new";

  @Override
  boolean creates() {
    return true;
  }

  @Override
  @Nullable String given() {
    return text;
  }

  @Override
  Written apply(DatabaseTransaction transaction) {
    boolean created = true;
    if (isNew) {
      transaction.insert(collection, id, value());
    } else {
      created = transaction.put(collection, id, value());
    }
    String result = created ? "created" : "replaced";
    return new Written(result(result), "", result);
  }
}
