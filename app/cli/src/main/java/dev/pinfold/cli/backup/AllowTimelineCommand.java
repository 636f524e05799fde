package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.TimelineGuard;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.pinbackup.DocumentArchive;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `pinfold backup allow-timeline`.
@Command(
    name = "allow-timeline",
    description = "Lets a copy of the database take over the backup from another server.",
    footer = {
      "",
      "Example:",
      "  pinfold backup allow-timeline 5f0c2a9e41d7b386 --config pinfold.yaml",
      "Stop the other server first. Its later changes are then no longer in the latest restore point."
    })
final class AllowTimelineCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ArchiveOptions archive = new ArchiveOptions();

  @Parameters(paramLabel = "TIMELINE", description = "The timeline id from the archiving alert.")
  String timeline = "";

  @Override
  public Integer call() {
    try (Archive opened = Archives.open(archive.backup(common))) {
      boolean allowed = TimelineGuard.allow(opened, timeline);
      for (DocumentArchive kind : DocumentArchive.values()) {
        allowed |= TimelineGuard.allow(kind.in(opened), timeline);
      }
      common
          .output()
          .thing(
              Json.object("timeline", timeline, "was_barred", allowed),
              timeline,
              "timeline "
                  + timeline
                  + (allowed ? " may now write to " : " is not barred from ")
                  + opened.location());
      return (allowed ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
    }
  }
}
