package dev.pinfold.cli.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.StageProgress;
import dev.pinfold.cql.pins.Check;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.node.config.CqlStoreConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.OwnerNumbers;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cql check`.
@Command(
    name = "check",
    description = {
      "Verifies the indexes, counts and checksums against a full scan of the pins.",
      "Servers can keep running. Counts are compared only if nothing changes during the check."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold cql check                       print one line per problem",
      "  pinfold cql check --repair --rate 2000  repair, at a limited rate",
      "  pinfold cql check --from-part 317       resume an interrupted check",
      "  pinfold cql check --share 2/8           on the second of eight machines",
      "  pinfold cql check --repair              run this after restoring a backup",
      "Exits with 0 if there are no problems or all were repaired. After a restore, run it"
          + " before you start a server."
    })
final class CqlCheckCommand implements Callable<Integer> {

  private static final int RATE_MAX = 10_000_000;

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();
  @Mixin ShareOption shares = new ShareOption();

  @Option(names = "--repair", description = "Repair the problems that can be repaired.")
  boolean repair;

  @Option(
      names = "--rate",
      paramLabel = "PINS",
      defaultValue = "20000",
      description = "Maximum pins to check per second (default: 20000).")
  int rate;

  @Option(
      names = "--from-part",
      paramLabel = "N",
      defaultValue = "0",
      description = "The first part to check, out of " + Check.PARTS + " (default: 0).")
  int firstPart;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "The directory for a temporary file of about 100 bytes per pin (default: the system's).")
  Path temporary = Path.of("");

  private long wrong;

  @Override
  public Integer call() {
    require("--rate", rate, 1, RATE_MAX);
    require("--from-part", firstPart, 0, Check.PARTS - 1);
    Share share = shares.share(true);
    Output output = common.output();
    common.interruption().watch();
    NodeConfig config = node.read();
    CqlStoreConfig settings = config.cql();
    Clock clock = Clock.systemUTC();
    DriverCql cql = CqlSessions.open(settings.session(), Observer.NONE);
    boolean opened = false;
    try {
      ClusterChecks.require(new ClusterChecks(cql, settings.acceptedRisks(), clock).run());
      try (CqlPinStore store =
          CqlPinStore.openToCheck(cql, new PinRules(config.retry()), clock, "pinfold cql check")) {
        opened = true;
        return run(store, share, output).number();
      }
    } finally {
      if (!opened) {
        cql.close();
      }
    }
  }

  private static void require(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.USAGE, option + " is out of range")
              .with("found", value)
              .with("allowed", "from " + min + " to " + max));
    }
  }

  private ExitCode run(CqlPinStore store, Share share, Output output) {
    settle(store, output);
    int first = Math.max(firstPart, share.firstPart(Check.PARTS));
    int last = share.endPart(Check.PARTS);
    int[] next = {first};
    try (StageProgress progress = new StageProgress(common)) {
      Check.Report report =
          store
              .check()
              .run(
                  share,
                  firstPart,
                  rate,
                  repair,
                  temporary,
                  finding -> print(finding, output),
                  entries -> progress.at("list entries", entries, 0),
                  part -> {
                    next[0] = part + 1;
                    progress.at("parts of " + Check.PARTS, part + 1L - first, last - first);
                  });
      if (share.index() == 0) {
        new OwnerNumbers(
                store.registry(),
                repair,
                found ->
                    print(
                        new Check.Finding(found.code(), null, found.details(), found.mended()),
                        output))
            .check();
      }
      print(report, share, output);
    } catch (ProblemException e) {
      if (next[0] < last) {
        output.note(
            "resume with: pinfold cql check --from-part "
                + next[0]
                + (share.isWhole() ? "" : " --share " + share));
      }
      throw e;
    }
    return wrong == 0 ? ExitCode.DONE : ExitCode.NOT_FOUND;
  }

  /// Waits for incomplete changes left by servers that were killed or were writing during a backup.
  private static void settle(CqlPinStore store, Output output) {
    try {
      store.awaitSettled();
    } catch (ProblemException e) {
      output.note("some changes are still in flight: " + e.problem().message());
    }
  }

  private void print(Check.Finding finding, Output output) {
    if (!finding.mended()) {
      wrong++;
    }
    if (output.isJson()) {
      output.json(finding);
      return;
    }
    output.line(
        finding.code()
            + "  "
            + (finding.cid() == null ? "-" : finding.cid())
            + "  "
            + finding.details()
            + (finding.mended() ? "  (repaired)" : ""));
  }

  private static void print(Check.Report report, Share share, Output output) {
    if (output.isJson()) {
      output.json(report);
      return;
    }
    output.line(
        String.format(
            "%,d pins, %,d requests: %,d findings",
            report.pins(), report.requests(), report.findings()));
    if (!report.counted()) {
      output.note(
          share.isWhole()
              ? "counts were not compared because the data changed during the check"
              : "counts were not compared: the last share to finish does that, unless the data has changed");
    } else if (!share.isWhole()) {
      output.note("all shares have finished, and the counts were compared");
    }
  }
}
