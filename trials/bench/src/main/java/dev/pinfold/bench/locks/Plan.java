package dev.pinfold.bench.locks;

import dev.pinfold.bench.Report;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// The command-line options of the lock benchmark.
///
/// @param plots the output directory for plots
record Plan(Set<Part> parts, Path plots, boolean quick, boolean json) {

  static final String USAGE =
      """
      Usage: ./dev bench-locks [OPTIONS] [PART...]

      Parts: work writers size overlap ranges durability losses (default: all).
        --quick        a smoke test with short rounds
        --plots DIR    output directory for plots (default: docs/locking/plots)
        --json         print results as JSON lines on stdout, and everything else on stderr\
      """;

  /// What can be measured.
  enum Part implements Report.Part {
    /// More and more writers of one document, with work under locks.
    WORK,
    /// More and more writers of one document, without.
    WRITERS,
    SIZE,
    OVERLAP,
    RANGES,
    DURABILITY,
    /// Where locks on paths do not pay.
    LOSSES;

    @Override
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @throws IllegalArgumentException what is wrong with the arguments
  static Plan parse(String[] arguments) {
    Deque<String> words = new ArrayDeque<>(Arrays.asList(arguments));
    Set<Part> parts = EnumSet.noneOf(Part.class);
    boolean quick = false;
    boolean json = false;
    Path plots = Path.of("docs", "locking", "plots");
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--quick" -> quick = true;
        case "--json" -> json = true;
        case "--plots" -> {
          if (words.isEmpty()) {
            throw new IllegalArgumentException("--plots requires a directory");
          }
          plots = Path.of(words.remove());
        }
        default -> parts.add(part(word));
      }
    }
    return new Plan(parts.isEmpty() ? EnumSet.allOf(Part.class) : parts, plots, quick, json);
  }

  private static Part part(String word) {
    for (Part part : Part.values()) {
      if (part.word().equals(word)) {
        return part;
      }
    }
    throw new IllegalArgumentException("unknown part or option: " + word);
  }
}
