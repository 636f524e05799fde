package dev.pinfold.cli.server;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.selftest.SelfTest;
import dev.pinfold.node.config.CqlStoreConfig;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cql selftest`.
@Command(
    name = "selftest",
    description = {
      "Tests whether the store works on a cluster, in about a minute or less.",
      "It creates a temporary keyspace and drops it afterwards. The configured keyspace is not"
          + " touched."
    },
    footer = {
      "",
      "Example:",
      "  pinfold cql selftest --cql-hosts 10.0.0.1,10.0.0.2",
      "The database user needs the CREATE permission on all keyspaces. Exits with 1 if a step fails."
    })
final class CqlSelfTestCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--replication",
      paramLabel = "DC=N,...",
      description =
          "The replication factor per data centre (default: cql.replication, or up to 3 in the"
              + " local data centre).")
  @Nullable String replication;

  @Override
  public Integer call() {
    Output output = common.output();
    CqlStoreConfig config = node.read().cql();
    // The keyspace must be dropped before the process exits.
    common.interruption().watch(Duration.ofMinutes(2));
    SelfTest test =
        new SelfTest(
            config.session(), result -> print(result, output), common.interruption()::check);
    output.note("testing in the temporary keyspace " + test.keyspace());
    boolean passed =
        test.run(replication == null ? config.replication() : Replication.parse(replication));
    output.note((passed ? "passed" : "failed") + "; the temporary keyspace was dropped");
    return (passed ? ExitCode.DONE : ExitCode.NOT_FOUND).number();
  }

  private static void print(Checked result, Output output) {
    if (output.isJson()) {
      output.json(result);
    } else {
      String verdict =
          switch (result.verdict()) {
            case FINE -> "ok";
            case WARNING -> "warning";
            case FAULT -> "FAILED";
          };
      output.line(String.format("%-8s %s: %s", verdict, result.subject(), result.found()));
      if (!result.advice().isEmpty()) {
        output.line(" ".repeat(9) + result.advice());
      }
    }
    output.flush();
  }
}
