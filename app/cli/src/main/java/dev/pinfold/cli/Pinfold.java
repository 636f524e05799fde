package dev.pinfold.cli;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.backup.BackupCommand;
import dev.pinfold.cli.backup.RestoreCommand;
import dev.pinfold.cli.client.VersionCommand;
import dev.pinfold.cli.client.WaitCommand;
import dev.pinfold.cli.client.admin.ClassCommand;
import dev.pinfold.cli.client.admin.ConfirmClockCommand;
import dev.pinfold.cli.client.admin.DenylistCommand;
import dev.pinfold.cli.client.admin.OwnerCommand;
import dev.pinfold.cli.client.admin.PeerCommand;
import dev.pinfold.cli.client.admin.PublishCommand;
import dev.pinfold.cli.client.admin.TierCommand;
import dev.pinfold.cli.client.admin.TokenCommand;
import dev.pinfold.cli.client.admin.WebhookCommand;
import dev.pinfold.cli.client.clusterctl.ClusterCtlCommands;
import dev.pinfold.cli.client.pins.AddCommand;
import dev.pinfold.cli.client.pins.EventsCommand;
import dev.pinfold.cli.client.pins.PinCommand;
import dev.pinfold.cli.client.pins.SearchCommand;
import dev.pinfold.cli.client.pins.TrackCommand;
import dev.pinfold.cli.client.pins.UploadCommand;
import dev.pinfold.cli.client.pins.UploadUrlCommand;
import dev.pinfold.cli.client.transfer.ExportCommand;
import dev.pinfold.cli.client.transfer.ImportCommand;
import dev.pinfold.cli.client.transfer.LoadCommand;
import dev.pinfold.cli.client.transfer.MigrateCommand;
import dev.pinfold.cli.cluster.ClusterCommand;
import dev.pinfold.cli.command.ArgumentOrder;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.LiteralValues;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.RootCommand;
import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.cli.command.StandardOutput;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.TerminalStream;
import dev.pinfold.cli.command.Version;
import dev.pinfold.cli.db.DatabaseCommand;
import dev.pinfold.cli.feed.FeedCommand;
import dev.pinfold.cli.feed.ReportCommand;
import dev.pinfold.cli.server.AgentCommand;
import dev.pinfold.cli.server.CqlCommand;
import dev.pinfold.cli.server.DemoCommand;
import dev.pinfold.cli.server.DoctorCommand;
import dev.pinfold.cli.server.FollowCommand;
import dev.pinfold.cli.server.PlanCommand;
import dev.pinfold.cli.server.ServeCommand;
import dev.pinfold.cli.setup.InitCommand;
import dev.pinfold.cli.volume.ZfsGroup;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The entry point of the `pinfold` command.
@Command(
    name = "pinfold",
    description =
        "Pinfold manages the pins of an IPFS pinning service: what is pinned, for which"
            + " owner, on which peers, and until when.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.Provider.class,
    footer = {
      "",
      "Getting started:",
      "  pinfold demo                  replicate files on three local IPFS daemons",
      "  pinfold init                  create a configuration, certificates and tokens",
      "  pinfold serve                 start a server",
      "  pinfold add PATH              upload and pin a file or directory",
      "  pinfold import state.json     import an IPFS Cluster export",
      "  pinfold pin add CID           pin a CID"
    })
public final class Pinfold implements RootCommand, Runnable {

  private final InputStream standardInput;
  private final Map<String, String> environment;
  private final Interruption interruption;

  @Spec @Nullable CommandSpec spec;

  Pinfold(InputStream standardInput, Map<String, String> environment, Interruption interruption) {
    this.standardInput = standardInput;
    this.environment = environment;
    this.interruption = interruption;
  }

  static void configurePicocli() {
    // Otherwise picocli opens every jar to look for Groovy and loads converters that no option
    // uses.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    // Colors would be escaped like any other control sequence.
    System.setProperty("picocli.ansi", "false");
  }

  /// Runs one command and exits with its exit code.
  public static void main(String[] arguments) {
    configurePicocli();
    OutputStream out = TerminalStream.install();
    int code;
    boolean isEnding;
    try (Interruption interruption = new Interruption()) {
      code =
          run(
              List.of(arguments),
              System.getenv(),
              System.in,
              out,
              new PrintWriter(System.err, true, StandardCharsets.UTF_8),
              interruption);
      if (interruption.isRegularEnd()) {
        // Once the shutdown hook returns, the JVM exits with the code of the signal.
        Runtime.getRuntime().halt(code);
      }
      isEnding = interruption.isRequested();
    }
    if (isEnding) {
      System.exit(code);
    }
    // System.exit would initialise logging just to log the exit, which takes a quarter of the run
    // time of a short command. All cleanup is already done.
    Runtime.getRuntime().halt(code);
  }

  /// Runs one command.
  ///
  /// @return its exit code
  static int run(
      List<String> arguments,
      Map<String, String> environment,
      InputStream in,
      OutputStream stream,
      PrintWriter err,
      Interruption interruption) {
    Failures failures = new Failures(arguments);
    StandardOutput out = new StandardOutput(stream);
    try {
      requireReadable(arguments);
      int code;
      try {
        code = new Pinfold(in, environment, interruption).execute(arguments, out, err, failures);
      } finally {
        ServiceFiles.handOver();
      }
      out.flush();
      if (code == ExitCode.DONE.number()) {
        out.check();
      }
      return code;
      // Last-resort handler: even an Error gets a message and an exit code.
    } catch (Throwable e) {
      return failures.tell(e, err).number();
    }
  }

  private int execute(List<String> arguments, PrintWriter out, PrintWriter err, Failures failures) {
    // Scripts run the pin commands in loops, so their startup time matters most.
    if (arguments.indexOf(PinCommand.NAME) == 0) {
      Json.preload();
    }
    CommandLine commandLine = commandLine(this, arguments);
    return commandLine
        .setOut(out)
        .setErr(err)
        .setExecutionExceptionHandler(failures)
        .setParameterExceptionHandler(failures)
        .execute(LiteralValues.escape(commandLine, ArgumentOrder.of(commandLine, arguments)));
  }

  /// Rejects arguments that Java could not decode. Under an ASCII locale it substitutes U+FFFD for
  /// other characters, and those must not be stored.
  private static void requireReadable(List<String> arguments) {
    String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
    boolean isMarked = arguments.stream().anyMatch(argument -> argument.indexOf('\uFFFD') >= 0);
    if (isMarked && !encoding.toUpperCase(Locale.ROOT).startsWith("UTF")) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.UNREADABLE_ARGUMENT,
                  "an argument contains characters that are invalid in the locale's encoding "
                      + encoding)
              .with(NextStep.DETAIL, "run the command with LC_ALL=C.UTF-8"));
    }
  }

  /// Builds the command line with the command that the arguments name, or with all commands.
  static CommandLine commandLine(Pinfold pinfold, List<String> arguments) {
    if (Boolean.getBoolean(AgentPackage.PROPERTY)) {
      return AgentPackage.commandLine(pinfold, arguments);
    }
    Subcommands commands =
        new Subcommands()
            .heading("Run a server")
            .with("demo", DemoCommand::new)
            .with("init", InitCommand::new)
            .with("serve", ServeCommand::new)
            .with("agent", AgentCommand::new)
            .with("follow", FollowCommand::new)
            .with("wait", WaitCommand::new)
            .with("doctor", DoctorCommand::new)
            .with("confirm-clock", ConfirmClockCommand::new)
            .with("version", VersionCommand::new)
            .heading("Manage pins")
            .withGroup(PinCommand.NAME, PinCommand::commandLine)
            .withGroup(TrackCommand.NAME, TrackCommand::commandLine)
            .with("add", AddCommand::new)
            .withGroup(UploadCommand.NAME, UploadCommand::commandLine)
            .with("upload-url", UploadUrlCommand::new)
            .with("search", SearchCommand::new)
            .with("import", ImportCommand::new)
            .with("load", LoadCommand::new)
            .with("export", ExportCommand::new)
            .withGroup(PublishCommand.NAME, PublishCommand::commandLine)
            .withGroup(DenylistCommand.NAME, DenylistCommand::commandLine)
            .heading("Manage owners, tokens and peers")
            .withGroup(OwnerCommand.NAME, OwnerCommand::commandLine)
            .withGroup(TokenCommand.NAME, TokenCommand::commandLine)
            .withGroup(WebhookCommand.NAME, WebhookCommand::commandLine)
            .withGroup(PeerCommand.NAME, PeerCommand::commandLine)
            .withGroup(ClassCommand.NAME, ClassCommand::commandLine)
            .withGroup(TierCommand.NAME, TierCommand::commandLine)
            .with("events", EventsCommand::new)
            .heading("Storage, high availability and backup")
            .withGroup(ClusterCommand.NAME, ClusterCommand::commandLine)
            .withGroup(BackupCommand.NAME, BackupCommand::commandLine)
            .with("restore", RestoreCommand::new)
            .withGroup(ZfsGroup.NAME, ZfsGroup::commandLine)
            .withGroup(CqlCommand.NAME, CqlCommand::commandLine)
            .with("migrate", MigrateCommand::new)
            .with("plan", PlanCommand::new)
            .heading("Change feeds and reports")
            .withGroup(FeedCommand.NAME, FeedCommand::commandLine)
            .with("report", ReportCommand::new)
            .heading("Document database")
            .withGroup(DatabaseCommand.NAME, DatabaseCommand::commandLine);
    return ClusterCtlCommands.addTo(commands).of(pinfold, arguments);
  }

  @Override
  public InputStream standardInput() {
    return standardInput;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public Interruption interruption() {
    return interruption;
  }

  @Override
  public void run() {
    CommandLine commandLine = Objects.requireNonNull(spec).commandLine();
    commandLine.usage(commandLine.getOut());
  }
}
