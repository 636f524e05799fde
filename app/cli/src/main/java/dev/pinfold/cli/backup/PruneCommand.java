package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Pruning;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.DatabaseIdFile;
import dev.pinfold.pinbackup.DocumentArchive;
import java.io.IOException;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold backup prune`.
@Command(
    name = "prune",
    description = "Shows backup data outside the retention policy; deletes it with --yes.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup prune --config /etc/pinfold/pinfold.yaml",
      "  pinfold backup prune --from DIR --set backup.keep-moments=2d --yes",
      "A server prunes automatically, according to backup.keep-moments and backup.keep-bases."
    })
final class PruneCommand implements Callable<Integer> {

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ArchiveOptions archive = new ArchiveOptions();

  @Option(names = "--yes", description = "Delete the data instead of only showing it.")
  boolean yes;

  @Override
  public Integer call() throws IOException {
    NodeConfig node = archive.read(common, null);
    BackupConfig config = Objects.requireNonNull(node.backup());
    Output output = common.output();
    try (Archive opened = Archives.open(config)) {
      if (archive.node.file() != null || archive.node.overrides().containsKey("data")) {
        ArchiveOwner.require(
            opened,
            databaseId(node),
            "correct backup.to, or prune with the configuration of the backup's server");
      }
      Map<Pruning, String> plans = new LinkedHashMap<>();
      plans.put(new Pruning(opened, config.keep(), Clock.systemUTC()), "pins");
      for (DocumentArchive kind : DocumentArchive.usedIn(opened)) {
        plans.put(new Pruning(kind.in(opened), config.keep(), Clock.systemUTC()), "documents");
      }
      print(plans, output);
      if (yes) {
        plans.keySet().forEach(Pruning::run);
      }
      int objects = plans.keySet().stream().mapToInt(Pruning::objects).sum();
      long bytes = plans.keySet().stream().mapToLong(Pruning::bytes).sum();
      String amount = String.format("%,d objects, %s", objects, SizeText.of(bytes));
      output.note(
          Json.object("objects", objects, "bytes", bytes, "deleted", yes),
          objects == 0 ? "nothing to prune" : (yes ? "deleted: " : "--yes would delete ") + amount);
    }
    return ExitCode.DONE.number();
  }

  /// @param plans the kind of data that each plan prunes
  private static void print(Map<Pruning, String> plans, Output output) {
    try (Table table =
        output.table(
            Column.whole("BASE"),
            Column.number("SIZE"),
            Column.whole("ACTION"),
            Column.whole("DATA"),
            Column.text("REASON", 12))) {
      plans.forEach(
          (plan, data) -> {
            for (Pruning.Fate base : plan.bases()) {
              Map<String, @Nullable Object> fields = Json.fields(base);
              fields.put("data", data);
              table.row(
                  fields,
                  base.moment().toString(),
                  SizeText.of(base.bytes()),
                  base.kept() ? "keep" : "delete",
                  data,
                  base.why());
            }
          });
    }
    output.flush();
  }

  private static @Nullable String databaseId(NodeConfig node) throws IOException {
    if (node.store() != StoreKind.CQL) {
      return DatabaseIdFile.read(node);
    }
    try (Backends backends = new Backends(node, new NodeMetrics(), Clock.systemUTC())) {
      return backends.configured().pins().history();
    }
  }
}
