package dev.pinfold.verify.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.verify.mutant.CounterexampleSearch;
import dev.pinfold.verify.mutant.Mutant;
import dev.pinfold.verify.mutant.MutantPage;
import dev.pinfold.verify.mutant.Mutants;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `./dev verify`: runs the model checks of the lock protocol and prints a table.
@Command(
    name = "./dev verify",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Model-checks the lock protocol with several tools, and checks that mutants are detected.",
    footer = {
      "",
      "Exits with 0 if all results are as expected, and with 1 otherwise.",
      "See docs/locking/models.md for the scope of the models."
    })
public final class VerifyCommand implements Callable<Integer> {

  @Option(names = "--full", description = "Include the checks that need a lot of time and memory.")
  private boolean full;

  @Option(
      names = "--resume",
      description = "Skip the checks that the last run completed, unless the code has changed.")
  private boolean resume;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Number of parallel checks; default: ${DEFAULT-VALUE}")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(names = "--json", description = "Print the table as JSON.")
  private boolean json;

  @Option(names = "--list", description = "List the checks without running them.")
  private boolean list;

  @Option(
      names = "--story",
      paramLabel = "VARIANT",
      description = "Print a mutant's counterexample and exit.")
  private @Nullable String story;

  @Option(
      names = "--mutants-page",
      paramLabel = "FILE",
      description = "Write the Markdown page of all mutants and exit.")
  private @Nullable Path page;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "Directory for generated models and tool output; default: ${DEFAULT-VALUE}")
  private Path directory = Path.of("verify", "target", "models");

  @Parameters(
      paramLabel = "NAME",
      description = "Run only the checks whose configuration, model or tool name contains this.")
  private List<String> names = List.of();

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  /// Runs the command.
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new VerifyCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (page != null) {
      Files.writeString(page, MutantPage.write());
      return 0;
    }
    if (story != null) {
      return story(story);
    }
    Path root = directory.toAbsolutePath().normalize();
    List<Check> checks =
        (full ? Suite.full(root) : Suite.quick(root)).stream().filter(this::isWanted).toList();
    if (checks.isEmpty()) {
      System.err.println("no check matches these names; see --list");
      return CommandLine.ExitCode.USAGE;
    }
    if (list) {
      checks.forEach(out::println);
      return 0;
    }
    Results results = new Results();
    Path file = root.resolve("rows.jsonl");
    Journal journal = resume ? Journal.resume(file) : Journal.begin(file);
    try (Runs runs = Runs.of(checks, jobs, journal::run)) {
      for (int i = 0; i < checks.size(); i++) {
        Row row = results.add(checks.get(i), runs.row(i));
        System.err.printf(
            Locale.ROOT,
            "[%d/%d] %s: %s, %s%.1f s%n",
            i + 1,
            checks.size(),
            checks.get(i),
            row.result(),
            row.states() < 0 ? "" : String.format(Locale.ROOT, "%,d states, ", row.states()),
            row.seconds());
        if (Boolean.FALSE.equals(row.asExpected())) {
          System.err.printf("        NOT AS EXPECTED: %s%n", row.note());
        }
      }
    }
    out.print(json ? json(results.rows()) : table(results.rows()));
    return results.failures() == 0 ? 0 : 1;
  }

  private boolean isWanted(Check check) {
    return names.isEmpty() || names.stream().allMatch(name -> check.toString().contains(name));
  }

  private int story(String name) {
    for (Mutant mutant : Mutants.all()) {
      if (mutant.name().equals(name)) {
        CounterexampleSearch.Counterexample example = CounterexampleSearch.of(mutant);
        if (example == null) {
          System.err.println("the mutant was not detected");
          return 1;
        }
        MutantPage.text(mutant, example).forEach(out::println);
        return 0;
      }
    }
    System.err.println("unknown mutant \"" + name + "\"; the mutants are:");
    Mutants.all().forEach(mutant -> System.err.println("  " + mutant.name()));
    return CommandLine.ExitCode.USAGE;
  }

  private static String json(List<Row> rows) {
    try {
      return JsonMapper.builder().build().writerWithDefaultPrettyPrinter().writeValueAsString(rows)
          + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the results", e);
    }
  }

  static String table(List<Row> rows) {
    List<String[]> cells = new ArrayList<>();
    cells.add(
        new String[] {
          "configuration", "model", "tool", "checks", "states", "seconds", "verdict", "", "note"
        });
    for (Row row : rows) {
      cells.add(
          new String[] {
            row.configuration(),
            row.model(),
            row.tool(),
            row.properties(),
            row.states() < 0 ? "" : String.format(Locale.ROOT, "%,d", row.states()),
            String.format(Locale.ROOT, "%.1f", row.seconds()),
            row.result(),
            row.isLeftOut() ? "-" : Boolean.TRUE.equals(row.asExpected()) ? "ok" : "WRONG",
            row.note().lines().findFirst().orElse("")
          });
    }
    int[] widths = new int[cells.getFirst().length];
    for (String[] line : cells) {
      for (int i = 0; i < line.length; i++) {
        widths[i] = Math.max(widths[i], line[i].length());
      }
    }
    StringBuilder out = new StringBuilder();
    for (String[] line : cells) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < line.length; i++) {
        boolean number = i == 4 || i == 5;
        String gap = " ".repeat(widths[i] - line[i].length());
        text.append(number ? gap + line[i] : line[i] + gap).append("  ");
      }
      out.append(text.toString().stripTrailing()).append('\n');
    }
    long wrong = rows.stream().filter(row -> Boolean.FALSE.equals(row.asExpected())).count();
    long leftOut = rows.stream().filter(Row::isLeftOut).count();
    return out.append('\n')
        .append(rows.size() - wrong - leftOut)
        .append(" as expected, ")
        .append(wrong)
        .append(" not, ")
        .append(leftOut)
        .append(" left out\n")
        .toString();
  }
}
