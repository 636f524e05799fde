package dev.pinfold.cli.db;

import dev.pinfold.base.Problem;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.Recovery;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/// `pinfold db recover`.
@Command(
    name = "recover",
    description =
        "Recovers a database with a corrupt write-ahead log, discarding the lost commits.",
    footer = {
      "",
      "Example:",
      "  pinfold db recover --db /var/lib/pinfold/pins",
      "Commits before the corruption are kept, and all later commits are discarded. The"
          + " corrupt files stay in the directory with the suffix .damaged. Delete them when you"
          + " no longer need them."
    })
final class RecoverCommand extends DatabaseAction {

  private Recovery recovery = new Recovery(null, List.of());

  @Override
  void prepare() {
    recovery = Database.recover(directory());
  }

  @Override
  ExitCode run(Database database) {
    Output output = output();
    Problem damage = recovery.damage();
    List<String> kept = recovery.kept().stream().map(Path::toString).toList();
    if (output.isJson()) {
      Map<String, Object> done = Json.object("commit", database.sequence(), "kept", kept);
      if (damage != null) {
        done.put("damage", damage);
      }
      output.json(done);
      return ExitCode.DONE;
    }
    if (damage == null) {
      output.line("the log is intact");
    } else {
      output.line("damage: " + damage.message());
      kept.forEach(file -> output.line("kept: " + file));
    }
    output.line("the database can be opened and contains the commits up to " + database.sequence());
    return ExitCode.DONE;
  }
}
