package dev.pinfold.cli.server;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.node.Restore;
import dev.pinfold.pins.state.StateImport;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold restore`.
@Command(
    name = "restore",
    description =
        "Puts what \"pinfold export --all\" wrote into an empty store, before its server starts.",
    footer = {
      "",
      "Examples:",
      "  pinfold restore state.json.gz --data /var/lib/pinfold",
      "  pinfold restore state.json.gz --store cql --cql-hosts db1,db2",
      "Then start the server. If it was broken off, say the same again."
    })
public final class RestoreCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Parameters(paramLabel = "FILE", description = "The state, also packed; - for standard input.")
  String file = Input.STANDARD;

  @Override
  public Integer call() throws IOException {
    common.interruption().watch();
    Output output = common.output();
    try (Input in = common.open(file);
        Progress progress = output.progress("lines", in.size())) {
      StateImport.Restored restored =
          Restore.run(
              node.read(),
              in,
              lines -> {
                common.interruption().check();
                progress.at(lines, in.consumed(), in.size());
              });
      if (output.isJson()) {
        output.json(Json.object("pins", restored.pins(), "exported", restored.at().toString()));
      }
      output.note(
          String.format(
              "%,d pins restored, with their owners, as they were at %s",
              restored.pins(), restored.at()));
    }
    return ExitCode.DONE.number();
  }
}
