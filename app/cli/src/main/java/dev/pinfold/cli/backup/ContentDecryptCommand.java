package dev.pinfold.cli.backup;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold backup content decrypt`.
@Command(
    name = "decrypt",
    description = "Copies the content backup to plain CAR files, without a server.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup content decrypt --config pinfold.yaml cars",
      "  pinfold backup content decrypt --from /mnt/content --key-file key cars",
      "It also copies an unencrypted backup, and checks every file against its manifest."
    })
final class ContentDecryptCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ContentOptions content = new ContentOptions();

  @Parameters(paramLabel = "DIR", description = "Output directory. Its parent must exist.")
  Path directory = Path.of("");

  @Override
  public Integer call() {
    content.read(
        common,
        archive -> {
          long files = archive.decryptTo(new DirectoryTarget(directory));
          common
              .output()
              .thing(
                  Json.object("files", files, "directory", directory.toString()),
                  directory.toString(),
                  "CAR files written to " + directory + ": " + files);
        });
    return ExitCode.DONE.number();
  }
}
