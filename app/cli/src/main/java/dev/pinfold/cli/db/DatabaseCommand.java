package dev.pinfold.cli.db;

import dev.pinfold.cli.command.Subcommands;
import dev.pinfold.cli.command.Version;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `pinfold db`: the commands that work on a database directory.
@Command(
    name = DatabaseCommand.NAME,
    description = "Reads and writes JSON documents in a database directory.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.Provider.class,
    footer = {
      "",
      "The directory is --db (before or after the command), otherwise PINFOLD_DB, otherwise"
          + " ./pinfold-db. You can also pass the data directory of a stopped server. Results go"
          + " to standard output and messages to standard error. With --json, both are JSON lines.",
      "",
      "Paths: meta.size, tags[0], tags[-1] (last element), tags[-] (append), tags[#7]"
          + " (stable element ID), \"a name with . in it\".x",
      "",
      "Filters use MongoDB query syntax, such as '{\"size\": {\"$gt\": 4}, \"tags\": \"new\"}'",
      "",
      "Getting started:",
      "  pinfold db import pins pins.ndjson.gz --id cid",
      "  pinfold db schema pins",
      "  pinfold db find pins '{\"meta.kind\": \"bloom\"}' --limit 5"
    })
public final class DatabaseCommand implements Runnable {

  /// The group's name.
  public static final String NAME = "db";

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(names = "--db", paramLabel = "DIR", description = "The database directory.")
  @Nullable Path directory;

  private DatabaseCommand() {}

  /// Builds the command line of the group.
  ///
  /// @param arguments the arguments after the group's name
  public static CommandLine commandLine(List<String> arguments) {
    return new Subcommands()
        .heading("Documents")
        .with("put", PutCommand::new)
        .with("get", GetCommand::new)
        .with("set", SetCommand::new)
        .with("insert", InsertCommand::new)
        .with("rm", RemoveCommand::new)
        .with("batch", BatchCommand::new)
        .heading("Queries")
        .with("find", FindCommand::new)
        .with("join", JoinCommand::new)
        .with("explain", ExplainCommand::new)
        .heading("Collections and indexes")
        .with("collections", AdministrationCommands.ListCollections::new)
        .with("schema", SchemaCommand::new)
        .with("index", IndexCommands::new)
        .with("rename", CollectionCommands.Rename::new)
        .with("drop", CollectionCommands.Drop::new)
        .heading("Import, export and integration")
        .with("import", ImportCommand::new)
        .with("export", ExportCommand::new)
        .with("dump", DumpCommand::new)
        .with("changes", ChangesCommand::new)
        .with("feed", FeedSyncCommand::new)
        .with("serve", ServeDocumentsCommand::new)
        .heading("Maintenance")
        .with("check", AdministrationCommands.RunCheck::new)
        .with("recover", RecoverCommand::new)
        .with("checkpoint", AdministrationCommands.Checkpoint::new)
        .with("compact", AdministrationCommands.Compact::new)
        .with("stats", AdministrationCommands.Statistics::new)
        .with("locks", AdministrationCommands.Locks::new)
        .of(new DatabaseCommand(), arguments);
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
