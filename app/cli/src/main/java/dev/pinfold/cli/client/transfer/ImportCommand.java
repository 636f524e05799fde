package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ClientCommand;
import dev.pinfold.cli.client.PeerNames;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import dev.pinfold.cli.command.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold import`.
@Command(
    name = "import",
    description =
        "Imports pins from files or from a running IPFS Cluster. The Pinfold server must be"
            + " running.",
    footer = {
      "",
      "Examples:",
      "  ipfs-cluster-service state export | pinfold import -",
      "  ipfs pin ls --type=recursive --names | pinfold import -",
      "  pinfold import --dry-run pins.csv",
      "  pinfold import state.json.gz --refused refused.ndjson",
      "  pinfold import --from http://OLD:9094 --follow",
      "Supported formats are exports and pin listings from any version of IPFS Cluster,"
          + " listings from IPFS daemons and pinning services, one CID per line, and CSV or TSV"
          + " with a CID column. Files may be compressed with gzip or zip.",
      "",
      "A pin from an IPFS Cluster export replaces an existing pin. Other formats carry less"
          + " information and leave existing pins unchanged. It is therefore safe to repeat an"
          + " import. To resume an interrupted import, use the --skip value from its last message.",
      "",
      "With --from, the command ends by comparing Pinfold with the cluster's complete pinset. It"
          + " exits with 0 only if every pin of the cluster is identical in Pinfold.",
      "",
      "To put millions of pins into a new server, \"pinfold load\" is faster."
    })
public final class ImportCommand extends ClientCommand {

  @Mixin ImportOptions lines = new ImportOptions();

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description = "The files to import, or - for standard input.")
  List<String> files = List.of();

  @Option(
      names = "--dry-run",
      description = "Report what would be imported without changing anything.")
  boolean dryRun;

  @Option(
      names = "--skip",
      paramLabel = "N",
      defaultValue = "0",
      description = "Skip the first N lines of the first file.")
  long skip;

  @ArgGroup(exclusive = false)
  @Nullable TakeoverOptions takeover;

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    TakeoverOptions from = takeover;
    if (files.isEmpty() == (from == null)) {
      throw common.usage("specify either files (- for standard input) or a cluster with --from");
    }
    for (String file : files) {
      Input.requireFile(file);
    }
    lines.allocations = resolvePeers(lines.allocations);
    try (OutputFile written = lines.openRefused()) {
      ImportReport report = new ImportReport(common.output(), written);
      ExitCode code = from == null ? importAll(report) : takeOver(from, report);
      if (written != null) {
        written.commit();
      }
      return code;
    }
  }

  /// Replaces the names of peers with their IDs. An unknown peer is accepted with a warning,
  /// because it may join after the import.
  private @Nullable String resolvePeers(@Nullable String list) {
    if (list == null) {
      return null;
    }
    PeerNames peers = PeerNames.of(server.admin());
    List<String> ids = new ArrayList<>();
    for (String text : list.strip().split("\\s*,\\s*", -1)) {
      if (peers.knows(text)) {
        ids.add(peers.id(text));
      } else if (!text.isEmpty()) {
        String message =
            "no peer has the name or ID " + text + "; assuming that a peer with this ID will join";
        common
            .output()
            .note(Json.object("reason", ErrorCodes.PEER_NOT_FOUND, "message", message), message);
        ids.add(text);
      }
    }
    return String.join(",", ids);
  }

  private ExitCode takeOver(TakeoverOptions from, ImportReport report)
      throws IOException, InterruptedException {
    if (skip > 0 || lines.nameFrom != null) {
      throw common.usage("--skip and --name-from cannot be combined with --from");
    }
    return from.run(common, server, parameters(), report);
  }

  private ExitCode importAll(ImportReport report) throws IOException {
    common.interruption().watch();
    boolean isWhole = true;
    long skipped = skip;
    for (String file : files) {
      isWhole &= run(file, skipped, report);
      report.end();
      skipped = 0;
    }
    return isWhole ? ExitCode.DONE : ExitCode.INVALID;
  }

  private Map<String, @Nullable Object> parameters() {
    Map<String, @Nullable Object> parameters = lines.parameters();
    parameters.put("dry-run", dryRun ? true : null);
    return parameters;
  }

  private boolean run(String file, long skipped, ImportReport report) throws IOException {
    Output output = common.output();
    ImportResponse answer = new ImportResponse(file, skipped, report, _ -> {});
    Map<String, @Nullable Object> parameters = parameters();
    parameters.put("skip", skipped);
    try (Input in = common.open(file);
        Progress progress = output.progress("pins", 0)) {
      server
          .admin()
          .exchange(
              "POST",
              "/v1/import" + PinPaths.query(parameters),
              in,
              line -> {
                answer.take(line);
                progress.at(answer.count("imported"), in.consumed(), in.size());
              },
              common.interruption());
    } catch (ProblemException e) {
      throw answer.brokenOff(e);
    }
    answer.requireDone();
    return answer.print(output, dryRun);
  }
}
