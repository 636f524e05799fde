package dev.pinfold.cli.db;

import dev.pinfold.documents.DatabaseTransaction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `pinfold db insert`.
@Command(
    name = "insert",
    description = "Inserts an element into an array, or appends it.",
    footer = {
      "",
      "Examples:",
      "  pinfold db insert fruit apple 'sizes[-]' 7     append (same as plain sizes)",
      "  pinfold db insert fruit apple 'sizes[0]' 1     insert at the start",
      "Prints the stable ID of the new element, which does not change when other elements"
          + " are added or removed."
    })
final class InsertCommand extends WriteAction {

  @Parameters(index = "2", paramLabel = "PATH", description = "The array, or a position in it.")
  String path = "";

  @Parameters(
      index = "3",
      arity = "0..1",
      paramLabel = "JSON",
      description = "The element, or - for standard input.")
  @Nullable String text;

  @Override
  @Nullable String given() {
    return text;
  }

  @Override
  Written apply(DatabaseTransaction transaction) {
    return insert(transaction, ElementPlace.parse(path));
  }
}
