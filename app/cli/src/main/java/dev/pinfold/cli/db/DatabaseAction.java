package dev.pinfold.cli.db;

import dev.pinfold.base.ClosestName;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.volumes.offline.OfflineDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Base class of commands that open a database.
abstract class DatabaseAction implements Callable<Integer> {

  private static final Duration TRY_EVERY = Duration.ofMillis(50);

  @Mixin CommonOptions common = new CommonOptions();

  @Spec CommandSpec command = CommandSpec.create();

  @Option(names = "--db", paramLabel = "DIR", description = "The database directory.")
  @Nullable Path directory;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "How long to wait for another process to close the database (default: 2).")
  int waitSeconds;

  /// Whether the command creates the database if it does not exist.
  boolean creates() {
    return false;
  }

  /// Returns the database directory.
  final Path directory() {
    Path named = named();
    Path ofServer = NodeConfig.databaseIn(named);
    return !Database.isIn(named) && Database.isIn(ofServer) ? ofServer : named;
  }

  private Path named() {
    Path given = directory;
    for (CommandSpec above = command; given == null && above != null; above = above.parent()) {
      given = above.userObject() instanceof DatabaseCommand group ? group.directory : null;
    }
    if (given != null) {
      return given;
    }
    String environment = System.getenv("PINFOLD_DB");
    return Path.of(environment != null && !environment.isEmpty() ? environment : "pinfold-db");
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    prepare();
    ExitCode code;
    try (Database database = open()) {
      code = run(database);
    }
    output().flush();
    return code.number();
  }

  /// Runs before the database is opened. Read external input here, so that the database is not
  /// locked while the command waits for it.
  void prepare() throws IOException {}

  /// Runs the command.
  abstract ExitCode run(Database database) throws IOException;

  /// Opens the database, waiting briefly if another process has it open.
  final Database open() throws InterruptedException {
    ServiceFiles.in(directory());
    DatabaseOptions options =
        creates() ? DatabaseOptions.DEFAULT : DatabaseOptions.DEFAULT.existingOnly();
    long deadline = System.nanoTime() + Duration.ofSeconds(Math.max(0, waitSeconds)).toNanos();
    while (true) {
      try {
        return OfflineDatabase.open(directory(), options);
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.DIRECTORY_IN_USE)
            || System.nanoTime() >= deadline) {
          throw e;
        }
      }
      if (common.interruption().await(TRY_EVERY)) {
        common.interruption().check();
      }
    }
  }

  /// Returns an existing collection. Unlike the library, this rejects a name that was never written
  /// to, because on the command line it is probably a typo.
  ///
  /// @throws ProblemException `collection_not_found`
  static Collection existing(Database database, String name) {
    List<String> names = database.collections();
    if (!names.contains(name)) {
      Problem problem =
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.COLLECTION_NOT_FOUND,
                  "collection not found: " + name)
              .with("collection", name);
      throw new ProblemException(
          suggesting(
              problem,
              ClosestName.of(name, names),
              "list collections with pinfold db collections"));
    }
    return database.collection(name);
  }

  /// Adds a hint to a problem, starting with the closest matching name if there is one.
  static Problem suggesting(Problem problem, @Nullable String closest, String otherwise) {
    return problem.with(
        NextStep.DETAIL,
        closest == null ? otherwise : "did you mean " + closest + "? " + otherwise);
  }

  /// Returns the command's output.
  final Output output() {
    return common.output();
  }
}
