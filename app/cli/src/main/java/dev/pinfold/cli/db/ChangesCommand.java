package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold db changes`.
@Command(
    name = "changes",
    description = "Prints committed changes in commit order.",
    footer = {
      "",
      "Examples:",
      "  pinfold db changes --after 1000 --limit 10",
      "  pinfold db changes --follow --json",
      "With --follow, the command runs until interrupted. It closes the database between"
          + " polls so that other commands can write. Output is delayed while another command has"
          + " the database open."
    })
final class ChangesCommand extends DatabaseAction {

  /// The number of commits read per batch.
  private static final int COMMITS = 1_000;

  @Option(names = "--after", paramLabel = "N", description = "Start after commit number N.")
  long after;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Print at most N commits (default: 1000). Ignored with --follow.")
  int limit;

  @Option(names = "--follow", description = "Keep printing new changes until interrupted.")
  boolean follow;

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      defaultValue = "1",
      description = "The polling interval for --follow (default: 1).")
  double everySeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!follow) {
      return super.call();
    }
    common.interruption().watch();
    Duration pause = Duration.ofMillis(Math.max(10, (long) (everySeconds * 1000)));
    super.call();
    while (!common.interruption().await(pause)) {
      try {
        super.call();
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.DIRECTORY_IN_USE)) {
          throw e;
        }
      }
    }
    return ExitCode.INTERRUPTED.number();
  }

  @Override
  ExitCode run(Database database) {
    int left = follow ? Integer.MAX_VALUE : limit;
    while (left > 0 && !common.interruption().isRequested()) {
      List<CommittedChanges> commits = database.changes(after, Math.min(left, COMMITS));
      if (commits.isEmpty()) {
        break;
      }
      commits.forEach(this::print);
      after = commits.getLast().sequence();
      left -= follow ? 0 : commits.size();
    }
    return ExitCode.DONE;
  }

  private void print(CommittedChanges commit) {
    Output output = output();
    if (output.isJson()) {
      output.json(commit);
      return;
    }
    for (Change change : commit.changes()) {
      output.line(
          commit.sequence()
              + "  "
              + commit.time()
              + "  "
              + change.kind()
              + "  "
              + change.collection()
              + "  "
              + change.id()
              + "  "
              + change.path());
    }
  }
}
