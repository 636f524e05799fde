package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.documents.Database;
import dev.pinfold.node.Restore;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.backup.PastRequests;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.state.StateImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold restore`.
@Command(
    name = "restore",
    description = "Brings back a moment of a backup, or a file of \"pinfold export --all\".",
    footer = {
      "",
      "Examples:",
      "  pinfold restore --config /etc/pinfold/pinfold.yaml",
      "  pinfold restore --from /mnt/backup/pins --to 2026-12-18T10:15:00Z DIR",
      "  pinfold restore --from /mnt/backup/pins --to 2h --pins alice,CID",
      "  pinfold restore state.json.gz --data /var/lib/pinfold",
      "  pinfold restore state.json.gz --store cql --cql-hosts db1,db2",
      "Without --pins the store must be empty, and its server is started afterwards.",
      "If it was broken off, say the same again."
    })
public final class RestoreCommand implements Callable<Integer> {

  private static final String NEXT =
      "Start the server. No peer unpins anything until you say: pinfold backup release-unpins";

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ArchiveOptions archive = new ArchiveOptions();
  @Mixin MomentOptions when = new MomentOptions();
  @Mixin ServerOptions server = new ServerOptions();

  @Parameters(
      paramLabel = "DIR|FILE",
      arity = "0..1",
      description =
          "With --from, --to or --pins: the data directory to make, or to work in. Else an exported"
              + " state, also packed; - for standard input.")
  @Nullable String place;

  @Option(
      names = "--check",
      description = "Beyond checksums, compare every document with its indexes; takes far longer.")
  boolean check;

  @Option(
      names = "--pins",
      paramLabel = "OWNER|CID",
      split = ",",
      description = "Only show the requests of these owners and on these CIDs.")
  List<String> pins = List.of();

  @Option(
      names = "--yes",
      description = "With --pins: ask the running server for those that their owners lack now.")
  boolean yes;

  @Override
  public Integer call() throws IOException {
    if (yes && pins.isEmpty()) {
      throw common.usage("--yes belongs to --pins");
    }
    if (place != null
        && archive.from == null
        && archive.keyFile == null
        && !when.isGiven()
        && pins.isEmpty()
        && !check) {
      restoreState(place);
      return ExitCode.DONE.number();
    }
    if (place != null && Files.isRegularFile(Path.of(place))) {
      throw common.usage(
          place
              + " is a file: an exported state is restored whole, without the options of a backup");
    }
    Moment moment = when.moment(common);
    NodeConfig config = archive.read(common, place);
    try (Archive opened = Archives.open(Objects.requireNonNull(config.backup()))) {
      return (pins.isEmpty()
              ? restoreAll(config, opened, moment)
              : restorePins(config, opened, moment))
          .number();
    }
  }

  private ExitCode restoreAll(NodeConfig config, Archive opened, Moment moment) throws IOException {
    Output output = common.output();
    Restore.Restored restored;
    try (Progress progress = output.progress("MiB", 0)) {
      restored =
          Restore.run(
              config, ArchiveOptions.restoration(opened, common, progress), moment, this::check);
    }
    Restoration.Restored database = restored.database();
    if (output.isJson()) {
      output.json(
          Json.object(
              "pins", restored.pins(),
              "moment", database.time().toString(),
              "commit", database.commit(),
              "base", database.base().toString(),
              "entries", database.entries(),
              "before_gap", database.beforeGap(),
              "data", config.data().toString()));
    }
    output.note(
        String.format(
            "%,d pins restored to %s, with their owners", restored.pins(), config.data()));
    tell(database);
    output.note(NEXT);
    return ExitCode.DONE;
  }

  private void check(Database database) {
    if (check) {
      Verification.check(database, _ -> common.interruption().check());
    }
  }

  private void tell(Restoration.Restored restored) {
    Output output = common.output();
    output.note("  as of    " + restored.time() + ", commit " + restored.commit());
    output.note(
        String.format(
            "  from     the base of %s and %,d entries of the journal",
            restored.base(), restored.entries()));
    output.note(
        "  checked  all checksums, the order of entries"
            + (check ? ", every document and index" : ""));
    if (restored.beforeGap()) {
      output.note(
          "The backup lacks what followed that moment; \"pinfold backup ls\" tells where it goes on.");
    }
  }

  private ExitCode restorePins(NodeConfig config, Archive opened, Moment moment)
      throws IOException {
    Output output = common.output();
    // Beside the data there is room, which a directory for temporary files may not have.
    Path aside =
        place != null || Files.isWritable(config.data())
            ? Files.createTempDirectory(Files.createDirectories(config.data()), "past-pins-")
            : Files.createTempDirectory("past-pins-");
    try {
      Restoration.Restored restored;
      try (Progress progress = output.progress("MiB", 0)) {
        restored =
            ArchiveOptions.restoration(opened, common, progress)
                .run(moment, aside, (database, _) -> check(database));
      }
      try (Database database = Database.open(aside)) {
        ExitCode code =
            new PinReturn(common, yes ? server.admin() : null)
                .run(new PastRequests(database, config), pins);
        tell(restored);
        return code;
      }
    } finally {
      Disk.deleteTree(aside);
    }
  }

  private void restoreState(String file) throws IOException {
    Path path = Path.of(file);
    if (!file.equals(Input.STANDARD) && (Files.isDirectory(path) || Files.notExists(path))) {
      throw new ProblemException(
          Problem.of(Problem.Kind.NOT_FOUND, "file_not_found", "there is no file " + file)
              .with(
                  NextStep.DETAIL,
                  "a backup is named with --from, a new data directory with --data"));
    }
    common.interruption().watch();
    Output output = common.output();
    try (Input in = common.open(file);
        Progress progress = output.progress("lines", in.size())) {
      StateImport.Restored restored =
          Restore.run(
              archive.node.read(),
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
      output.note(NEXT);
    }
  }
}
