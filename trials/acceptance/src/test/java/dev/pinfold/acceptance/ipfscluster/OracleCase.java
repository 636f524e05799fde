package dev.pinfold.acceptance.ipfscluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One step of `oracle-cases.txt`, which describes its own format.
///
/// @param words the kind of step, followed by its arguments
/// @param difference the documented difference that the step shows; null if the results must match
record OracleCase(List<String> words, @Nullable Difference difference) {

  /// @param name its name in the documentation
  /// @param pinfold matches Pinfold's whole result
  record Difference(String name, Pattern pinfold) {}

  static List<OracleCase> all() throws IOException {
    List<OracleCase> cases = new ArrayList<>();
    try (InputStream in = OracleCase.class.getResourceAsStream("oracle-cases.txt")) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().map(String::strip).toList()) {
        if (line.startsWith("~")) {
          String[] parts = line.split(" ", 3);
          Difference difference =
              new Difference(parts[1], Pattern.compile(parts[2], Pattern.DOTALL));
          cases.add(new OracleCase(cases.removeLast().words(), difference));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          cases.add(new OracleCase(List.of(line.split(" ")), null));
        }
      }
    }
    return cases;
  }

  String kind() {
    return words.getFirst();
  }

  List<String> arguments() {
    return words.subList(1, words.size());
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
