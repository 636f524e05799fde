package dev.pinfold.cli.client.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.OutputFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports rejected and conflicting import entries to the `--refused` file or to standard error. On
/// a terminal only the first few are shown.
///
/// Not thread-safe.
final class ImportReport {

  private static final int SHOWN_MAX = 10;

  /// Details that the message already contains.
  private static final Set<String> KNOWN = Set.of("cid", "line", "found");

  private final Output output;
  private final @Nullable OutputFile file;

  // The launcher sets it where standard error is a terminal.
  private final int shownMax =
      Boolean.getBoolean("pinfold.stderr.terminal") ? SHOWN_MAX : Integer.MAX_VALUE;

  private long told;
  private String lastIgnored = "";

  /// @param file null if none is named
  ImportReport(Output output, @Nullable OutputFile file) {
    this.output = output;
    this.file = file;
  }

  /// Reports a rejected entry.
  ///
  /// @param source the name of its file
  void refused(String source, JsonNode entry) {
    tell(source, entry, entry.path("message").asText() + details(entry.path("details")));
  }

  /// Reports a pin that differs from the source.
  void different(String source, JsonNode entry, String text) {
    tell(source, ((ObjectNode) entry).put("message", text), text);
  }

  /// Reports the parts of an input that had no effect. Following a cluster repeats the import, so
  /// an
  /// unchanged message is printed once.
  void ignored(String source, JsonNode names) {
    String message =
        source
            + ": not imported: "
            + String.join(", ", names.valueStream().map(JsonNode::asText).toList());
    if (!message.equals(lastIgnored)) {
      lastIgnored = message;
      output.note(
          Json.object("file", source, "reason", "ignored_input", "message", message), message);
    }
  }

  private void tell(String source, JsonNode entry, String message) {
    ObjectNode line = ((ObjectNode) entry.deepCopy()).put("file", source);
    if (file != null) {
      file.line(Json.text(line));
      return;
    }
    if (told++ < shownMax) {
      String cid = entry.path("cid").asText();
      output.note(
          line,
          source
              + ": line "
              + entry.path("line").asLong()
              + ": "
              + (cid.isEmpty() ? "" : cid + ": ")
              + message);
    }
  }

  /// Prints how many entries were not shown, and resets the count.
  void end() {
    if (told > shownMax) {
      output.note(
          String.format("... and %,d more; --refused FILE writes all of them", told - shownMax));
    }
    told = 0;
  }

  private static String details(JsonNode details) {
    List<String> parts = new ArrayList<>();
    details
        .properties()
        .forEach(
            detail -> {
              if (!KNOWN.contains(detail.getKey())) {
                parts.add(detail.getKey().replace('_', ' ') + " " + detail.getValue().asText());
              }
            });
    return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")";
  }
}
