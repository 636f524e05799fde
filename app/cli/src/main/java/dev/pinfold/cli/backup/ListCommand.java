package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Timeline;
import dev.pinfold.cli.command.Column;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cli.command.Table;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.pinbackup.DocumentArchive;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pinfold backup ls`.
@Command(
    name = "ls",
    description =
        "Lists the point-in-time recovery windows of pins and documents, and the full backups.",
    footer = {
      "",
      "Examples:",
      "  pinfold backup ls --config /etc/pinfold/pinfold.yaml",
      "  pinfold backup ls --from /mnt/backup/pins"
    })
final class ListCommand implements Callable<Integer> {

  private static final int BRANCH_SHOWN = 8;

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin ArchiveOptions archive = new ArchiveOptions();

  /// @param data `pins` or `documents`
  private record Window(Timeline.Stretch stretch, String data) {}

  @Override
  public Integer call() {
    Output output = common.output();
    try (Archive opened = Archives.open(archive.backup(common))) {
      List<Window> windows = new ArrayList<>();
      opened.timeline().stretches().forEach(one -> windows.add(new Window(one, "pins")));
      for (DocumentArchive kind : DocumentArchive.values()) {
        kind.in(opened)
            .timeline()
            .stretches()
            .forEach(one -> windows.add(new Window(one, "documents")));
      }
      List<DocumentBackup.Saved> documents = DocumentBackup.list(opened);
      List<Export> exports = Export.list(opened);
      if (windows.isEmpty() && documents.isEmpty() && exports.isEmpty()) {
        output.note("there is no backup at " + opened.location());
        return ExitCode.NOT_FOUND.number();
      }
      printWindows(windows, output);
      if (!exports.isEmpty()) {
        printExports(exports, new ChangeArchive(opened).listedReach(exports), output);
      }
      printDocuments(documents, output);
    }
    return ExitCode.DONE.number();
  }

  private static void printWindows(List<Window> all, Output output) {
    try (Table table =
        output.table(
            Column.whole("FROM"),
            Column.whole("TO"),
            Column.whole("BRANCH"),
            Column.number("BASES"),
            Column.number("JOURNAL"),
            Column.whole("DATA"),
            Column.number("SEGMENTS").wide(),
            Column.number("COMMIT").wide())) {
      for (Window window : all) {
        Timeline.Stretch one = window.stretch();
        Map<String, @Nullable Object> fields = Json.fields(one);
        fields.put("data", window.data());
        table.row(
            fields,
            one.from().toString(),
            one.to().toString(),
            one.branch().substring(0, BRANCH_SHOWN),
            Integer.toString(one.bases()),
            SizeText.of(one.bytes()),
            window.data(),
            Integer.toString(one.pieces()),
            Long.toString(one.commit()));
      }
    }
  }

  private static void printExports(List<Export> all, List<Instant> reach, Output output) {
    try (Table table =
        output.table(
            Column.whole("KEYSPACE-BACKUP"),
            Column.whole("STARTED"),
            Column.number("PINS"),
            Column.number("SIZE"),
            Column.whole("RESTORABLE-TO"))) {
      for (int i = 0; i < all.size(); i++) {
        Export one = all.get(i);
        Map<String, @Nullable Object> fields = Json.fields(one);
        fields.put("restorable_to", reach.get(i));
        table.row(
            fields,
            one.ended().toString(),
            one.began().toString(),
            Long.toString(one.pins()),
            SizeText.of(one.bytes()),
            reach.get(i).toString());
      }
    }
  }

  private static void printDocuments(List<DocumentBackup.Saved> all, Output output) {
    try (Table table =
        output.table(
            Column.whole("DOCUMENT-BACKUP"),
            Column.whole("DATABASE"),
            Column.number("DOCUMENTS"))) {
      for (DocumentBackup.Saved one : all) {
        table.row(
            one,
            one.name(),
            Objects.requireNonNullElse(one.database(), one.damaged() ? "damaged" : "unknown"),
            Objects.toString(one.documents(), "-"));
      }
    }
  }
}
