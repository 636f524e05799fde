package dev.pinfold.bench.results;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Renders `RESULTS.md` from a directory of `--json` outputs. Its file `rows.txt` selects, orders
/// and labels the rows.
public final class ResultsPage {

  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{7,40}");

  /// A flag and its explanation, of which the table keeps only the flag.
  private static final Pattern FLAG = Pattern.compile("(BUSY|COLD|FEW ROUNDS): [^;]*");

  private static final String HEAD =
      """
      # Benchmark results

      `./dev bench-table` generates this table from the [recorded output](results). [Benchmarks](README.md) describes the machine,
      the methods and the flags. Each command follows `./dev`.

      | Measurement | Pins | Result | Details | Command | Commit |
      |---|---|---|---|---|---|
      """;

  private ResultsPage() {}

  /// Rewrites the page in the benchmarks' directory, which is the only argument.
  public static void main(String[] arguments) throws IOException {
    Path module = Path.of(arguments[0]);
    Files.writeString(module.resolve("RESULTS.md"), render(module.resolve("results")));
  }

  /// @throws IllegalArgumentException if a row has no result, or one from uncommitted code
  static String render(Path directory) throws IOException {
    StringBuilder page = new StringBuilder(HEAD);
    for (String line : Files.readAllLines(directory.resolve("rows.txt"))) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] fields = line.split(" *\\| *", -1);
      if (fields.length == 1) {
        page.append("| **").append(line).append("** |\n");
        continue;
      }
      List<JsonNode> matches =
          fields.length == 3 ? find(directory.resolve(fields[1] + ".jsonl"), fields[2]) : List.of();
      if (matches.isEmpty()) {
        throw new IllegalArgumentException("no recorded result matches the row: " + line);
      }
      matches.forEach(result -> page.append(row(fields[0], result)));
    }
    return page.toString();
  }

  private static List<JsonNode> find(Path file, String work) throws IOException {
    List<JsonNode> matches = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      JsonNode result = JSON.readTree(line);
      if (result.path("work").asText().strip().equals(work)) {
        matches.add(result);
      }
    }
    return matches;
  }

  private static String row(String label, JsonNode result) {
    String commit = result.path("commit").asText();
    if (!COMMIT.matcher(commit).matches()) {
      throw new IllegalArgumentException(
          "the result for \"" + label + "\" is not from committed code: " + commit);
    }
    long pins = result.path("pins").asLong();
    String value =
        Report.print(result.path("value").asDouble()) + " " + result.path("unit").asText();
    return "| %s | %s | %s | %s | `%s` | %s |\n"
        .formatted(
            label,
            pins == 0 ? "" : String.format(Locale.ROOT, "%,d", pins),
            value.strip().replace(" /", "/"),
            details(result.path("note").asText()),
            result.path("command").asText(),
            commit);
  }

  private static String details(String note) {
    return Stream.of(FLAG.matcher(note).replaceAll("`$1`").split("; ", -1))
        .distinct()
        .collect(Collectors.joining("; "));
  }
}
