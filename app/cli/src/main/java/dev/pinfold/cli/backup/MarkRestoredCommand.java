package dev.pinfold.cli.backup;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.server.NodeOptions;
import dev.pinfold.node.Restore;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold backup mark-restored`.
@Command(
    name = "mark-restored",
    description = "Marks a store that was restored from a snapshot or copied with another tool.",
    footer = {
      "",
      "Example:",
      "  pinfold backup mark-restored --config copy.yaml --test-copy",
      "Run it before you start a server. The store then behaves as after \"pinfold restore\"."
    })
final class MarkRestoredCommand implements Callable<Integer> {
  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();
  @Mixin RoleOptions copy = new RoleOptions();

  @Override
  public Integer call() throws IOException {
    Restore.mark(node.read(), copy.role());
    String role = copy.role().word();
    common.output().thing(Json.object("role", role), role, "the store is marked as restored");
    copy.printNextSteps(common.output());
    return ExitCode.DONE.number();
  }
}
