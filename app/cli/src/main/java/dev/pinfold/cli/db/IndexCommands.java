package dev.pinfold.cli.db;

import dev.pinfold.base.ClosestName;
import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.cli.command.Version;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `pinfold db index`: secondary indexes.
@Command(
    name = "index",
    description = "Creates, drops and lists indexes.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.Provider.class,
    subcommands = {
      IndexCommands.Create.class,
      IndexCommands.Drop.class,
      IndexCommands.ListIndexes.class
    },
    footer = {"", "Example:", "  pinfold db index ls pins"})
final class IndexCommands implements Runnable {

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      name = "create",
      description = "Creates an index on one or more paths.",
      footer = {
        "",
        "Examples:",
        "  pinfold db index create pins by-name name",
        "  pinfold db index create pins by-kind-and-size meta.kind meta.size",
        "  pinfold db index create pins by-meta 'meta.*'  every field of meta",
        "  pinfold db index create pins by-end expire_at --sparse",
        "  pinfold db index create users by-mail mail --unique --sparse",
        "  pinfold db index create sessions end last_seen --ends-after 12h",
        "Paths traverse arrays: an index on tags has one entry per tag.",
        "",
        "A sparse index is smaller and adds no cost for documents that lack its paths. A"
            + " query uses it only if the filter guarantees that all its paths exist.",
        "",
        "With a TTL index (--ends-after), documents are deleted within seconds of expiring,"
            + " while a program has the database open. A document expires only if PATH holds a"
            + " timestamp with a time zone, such as 2027-01-31T18:00:00Z."
      })
  static final class Create extends DatabaseAction {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    String collection = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The index name.")
    String name = "";

    @Parameters(
        index = "2..*",
        arity = "1..8",
        paramLabel = "PATH",
        description = "The paths to index, most significant first.")
    List<String> paths = List.of();

    @Option(names = "--sparse", description = "Do not index documents that lack any of the paths.")
    boolean sparse;

    @Option(
        names = "--unique",
        description = "Reject a second document with the same values (error duplicate_value).")
    boolean unique;

    @Option(
        names = "--ends-after",
        paramLabel = "DURATION",
        description =
            "TTL: delete documents this long after the time at PATH; 0s deletes them at that"
                + " time.")
    @Nullable String endsAfter;

    private @Nullable Duration lifetime() {
      if (endsAfter == null) {
        return null;
      }
      Duration lifetime = DurationText.parse(endsAfter);
      if (lifetime == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_DURATION,
                "--ends-after must be a duration such as 30s, 12h or 7d, not " + endsAfter));
      }
      return lifetime;
    }

    @Override
    ExitCode run(Database database) {
      IndexRule rule = new IndexRule(unique, lifetime());
      if (!database.collections().contains(collection)) {
        output()
            .note("collection " + collection + " is new: the index applies to future documents");
      }
      Collection documents = database.collection(collection);
      try (Progress progress = output().progress("documents", documents.count())) {
        documents.createIndex(
            name,
            paths.stream().map(Path::parse).toList(),
            new IndexOptions(sparse),
            rule,
            progress::at);
      }
      if (output().isJson()) {
        output().json(result("created", collection, name));
      }
      return ExitCode.DONE;
    }
  }

  private static Map<String, Object> result(String what, String collection, String name) {
    return Json.object("result", what, "collection", collection, "name", name);
  }

  @Command(
      name = "drop",
      description = "Drops an index.",
      footer = {"", "Example:", "  pinfold db index drop pins by-name"})
  static final class Drop extends DatabaseAction {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    String collection = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The index name.")
    String name = "";

    @Override
    ExitCode run(Database database) {
      Collection documents = existing(database, collection);
      if (!documents.dropIndex(name)) {
        List<String> names = documents.indexes().stream().map(IndexDefinition::name).toList();
        Problem problem =
            Problem.of(
                    Problem.Kind.NOT_FOUND,
                    ErrorCodes.INDEX_NOT_FOUND,
                    "collection " + collection + " has no index " + name)
                .with("collection", collection)
                .with("index", name);
        throw new ProblemException(
            suggesting(
                problem,
                ClosestName.of(name, names),
                "list indexes with pinfold db index ls " + collection));
      }
      if (output().isJson()) {
        output().json(result("dropped", collection, name));
      }
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "ls",
      description = "Lists the indexes of a collection.",
      footer = {"", "Example:", "  pinfold db index ls pins"})
  static final class ListIndexes extends DatabaseAction {
    @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
    String collection = "";

    @Override
    ExitCode run(Database database) {
      Collection documents = existing(database, collection);
      for (IndexDefinition index : documents.indexes()) {
        IndexRule rule = documents.rule(index);
        List<String> paths = index.sources().stream().map(Path::toString).toList();
        Duration lifetime = rule.lifetime();
        String after = lifetime == null ? null : DurationText.print(lifetime);
        if (output().isJson()) {
          Map<String, Object> shown =
              Json.object(
                  "name",
                  index.name(),
                  "paths",
                  paths,
                  "sparse",
                  index.sparse(),
                  "unique",
                  rule.unique());
          if (after != null) {
            shown.put("ends_after", after);
          }
          output().json(shown);
        } else {
          output()
              .line(
                  index.name()
                      + "  "
                      + String.join(", ", paths)
                      + (index.sparse() ? "  sparse" : "")
                      + (rule.unique() ? "  unique" : "")
                      + (after != null ? "  TTL " + after : ""));
        }
      }
      return ExitCode.DONE;
    }
  }
}
