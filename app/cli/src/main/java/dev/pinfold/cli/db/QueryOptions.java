package dev.pinfold.cli.db;

import dev.pinfold.documents.query.FilterParser;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.files.ExtendedJson;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Mixin with the arguments of a query on one collection.
final class QueryOptions {

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  String collection = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILTER",
      defaultValue = "{}",
      description = "A filter in MongoDB query syntax, plus $prefix and $contains for strings.")
  String filter = "{}";

  @Option(
      names = "--sort",
      paramLabel = "JSON",
      description = "The sort order, such as '{\"size\": -1}'.")
  @Nullable String sort;

  @Option(names = "--limit", paramLabel = "N", description = "Print at most N documents.")
  int limit;

  @Option(
      names = "--page",
      paramLabel = "TOKEN",
      description = "Continue from the page token of an earlier query.")
  @Nullable String page;

  Query query() {
    String order = sort;
    return new Query(
        FilterParser.parse(ExtendedJson.inFilter(filter)),
        order == null ? Sort.NONE : Sort.parse(order),
        limit,
        page);
  }
}
