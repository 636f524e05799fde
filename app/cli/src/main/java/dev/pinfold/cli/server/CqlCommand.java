package dev.pinfold.cli.server;

import dev.pinfold.cli.command.CommandGroup;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.schema.SchemaPlan;
import dev.pinfold.cql.schema.SchemaStatus;
import dev.pinfold.cql.schema.Wanted;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.node.config.CqlStoreConfig;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold cql`.
public final class CqlCommand {

  public static final String NAME = "cql";

  private CqlCommand() {}

  /// Builds the group from the arguments after its name.
  public static CommandLine commandLine(List<String> arguments) {
    Subcommands commands =
        new Subcommands()
            .with("plan", Plan::new)
            .with("apply", Apply::new)
            .with("status", Status::new)
            .with("check", CqlCheckCommand::new)
            .with("selftest", CqlSelfTestCommand::new);
    return CommandGroup.commandLine(
        NAME,
        commands,
        arguments,
        "Creates and checks the keyspace on ScyllaDB or Cassandra.",
        "",
        "Examples:",
        "  pinfold cql plan --cql-hosts 10.0.0.1,10.0.0.2 --replication dc1=3",
        "  pinfold cql apply --config /etc/pinfold.yaml",
        "  pinfold cql status --json",
        "  pinfold cql check --repair");
  }

  /// Mixin with the desired keyspace settings.
  static final class WantedOptions {
    @Option(
        names = "--replication",
        paramLabel = "DC=N,...",
        description = "The replication factor per data centre (default: cql.replication).")
    @Nullable String replication;

    @Option(
        names = "--development",
        description = "Allow a single replica, for development only (default: cql.development).")
    boolean development;

    @Option(
        names = "--all-nodes-stopped",
        description =
            "Confirm that all Pinfold servers are stopped. This allows changing the serial"
                + " consistency level.")
    boolean allNodesStopped;

    Wanted wanted(CqlStoreConfig config) {
      return new Wanted(
          replication == null ? config.replication() : Replication.parse(replication),
          development || config.development(),
          allNodesStopped);
    }
  }

  private static void print(SchemaPlan plan, Output output) {
    for (SchemaPlan.Step step : plan.byHand()) {
      if (output.isJson()) {
        output.json(
            Json.object(
                "step", step.what(), "statements", step.statements(), "advice", step.advice()));
        continue;
      }
      output.line("-- " + step.what());
      for (String statement : step.statements()) {
        (statement + ";").lines().forEach(output::line);
      }
      if (!step.advice().isEmpty()) {
        output.line("-- then " + step.advice());
      }
      output.line("");
    }
    if (plan.steps().isEmpty()) {
      output.note("the keyspace " + plan.keyspace() + " is up to date");
    }
  }

  @Command(
      name = "plan",
      description =
          "Prints the statements that \"apply\" would execute, without changing anything.",
      footer = {"", "Example:", "  pinfold cql plan --replication dc1=3,dc2=3"})
  static final class Plan implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin NodeOptions node = new NodeOptions();
    @Mixin WantedOptions wanted = new WantedOptions();

    @Override
    public Integer call() {
      Output output = common.output();
      CqlStoreConfig config = node.read().cql();
      print(new Schema(config.session(), output::note).plan(wanted.wanted(config)), output);
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "apply",
      description = {
        "Creates the keyspace and its tables, or upgrades them to this version.",
        "It is safe to run repeatedly or concurrently. The next run completes an interrupted"
            + " one."
      },
      footer = {
        "",
        "Examples:",
        "  pinfold cql apply --replication dc1=3",
        "  pinfold cql apply --development",
        "Change the replication factor of an existing keyspace by one at a time, and run a"
            + " repair after each step."
      })
  static final class Apply implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin NodeOptions node = new NodeOptions();
    @Mixin WantedOptions wanted = new WantedOptions();

    @Override
    public Integer call() {
      Output output = common.output();
      CqlStoreConfig config = node.read().cql();
      SchemaPlan done = new Schema(config.session(), output::note).apply(wanted.wanted(config));
      if (output.isJson()) {
        print(done, output);
        return ExitCode.DONE.number();
      }
      for (SchemaPlan.Step step : done.steps()) {
        if (!step.advice().isEmpty()) {
          output.line("next: " + step.advice());
        }
      }
      output.note("the keyspace " + done.keyspace() + " is ready");
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "status",
      description = {
        "Shows the schema version, replication, schema agreement, table sizes and hot slot ranges.",
        "Also reports problems with permissions, settings, unavailable nodes and repairs."
      },
      footer = {"", "Example:", "  pinfold cql status --json | jq .version"})
  static final class Status implements Callable<Integer> {
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin NodeOptions node = new NodeOptions();

    @Override
    public Integer call() {
      Output output = common.output();
      CqlStoreConfig config = node.read().cql();
      SchemaStatus status = new Schema(config.session(), output::note).status();
      RangeReport ranges = null;
      if (status.exists()) {
        try (DriverCql cql = CqlSessions.open(config.session(), Observer.NONE)) {
          List<Checked> found =
              new ClusterChecks(cql, config.acceptedRisks(), Clock.systemUTC()).runWithUpkeep();
          status = status.with(found);
          ranges = ClusterChecks.hasFault(found) ? null : RangeReport.read(cql);
        }
      }
      if (output.isJson()) {
        Map<String, @Nullable Object> fields = Json.fields(status);
        fields.put("statistics", ranges);
        output.json(fields);
      } else {
        print(status, ranges, output);
      }
      boolean ready = status.exists() && status.agreed() && status.version() == status.known();
      return (ready ? ExitCode.DONE : ExitCode.FAILED).number();
    }

    private static void print(SchemaStatus status, @Nullable RangeReport ranges, Output output) {
      line(output, "keyspace", status.keyspace() + (status.exists() ? "" : " (does not exist)"));
      line(output, "database", status.engine());
      line(output, "nodes", text(status.nodes()));
      line(output, "replicas", text(status.replicas()));
      line(output, "schema", status.version() + " of " + status.known());
      line(output, "agreement", status.agreed() ? "all nodes" : "schema mismatch");
      line(output, "serial consistency", status.scope() == null ? "not recorded" : status.scope());
      for (SchemaStatus.TableSize table : status.tables()) {
        // Cassandra reports sizes in whole mebibytes.
        line(
            output,
            table.table(),
            table.bytes() == 0 ? "less than 1 MiB" : SizeText.of(table.bytes()));
      }
      if (ranges != null) {
        ranges.print((name, value) -> line(output, name, value));
      }
      for (Checked checked : status.findings()) {
        if (checked.verdict() != Checked.Verdict.FINE) {
          output.line(
              String.format(
                  "%-20s %s: %s",
                  checked.verdict().name().toLowerCase(Locale.ROOT),
                  checked.subject(),
                  checked.found()));
          output.line(" ".repeat(21) + checked.advice());
        }
      }
      if (!status.exists() || status.version() < status.known()) {
        output.note("run \"pinfold cql apply\"");
      }
    }

    private static String text(Map<String, Integer> byDataCentre) {
      return byDataCentre.isEmpty()
          ? "none"
          : String.join(
              ", ",
              byDataCentre.entrySet().stream()
                  .map(one -> one.getKey() + " " + one.getValue())
                  .toList());
    }

    private static void line(Output output, String name, String value) {
      output.line(String.format("%-20s %s", name, value));
    }
  }
}
