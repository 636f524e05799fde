package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Expands the rules of the resource `grammar.txt` at random. That file describes its own syntax.
final class Grammar {
  private static final Pattern REFERENCE = Pattern.compile("<([\\w-]+)(=?)>");
  private static final Pattern WEIGHT = Pattern.compile("(\\d+)\\* (.*)");
  private static final Map<String, List<String>> RULES = rules();

  /// Below this depth, a rule that is nested in itself takes its first alternative.
  private static final int RECURSION_MAX = 2;

  private final SplittableRandom random;
  private final Map<String, String> fixed = new HashMap<>();
  private final Map<String, String> repeated = new HashMap<>();
  private final List<String> open = new ArrayList<>();

  Grammar(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private static Map<String, List<String>> rules() {
    Map<String, List<String>> rules = new HashMap<>();
    List<String> current = new ArrayList<>();
    for (String line : text("grammar.txt").lines().toList()) {
      if (line.isBlank() || line.strip().startsWith("#")) {
        continue;
      }
      int colon = line.startsWith(" ") ? -1 : line.indexOf(':');
      if (colon >= 0) {
        current = rules.computeIfAbsent(line.substring(0, colon), _ -> new ArrayList<>());
      }
      String alternatives = line.substring(colon + 1).strip();
      for (String each : alternatives.isEmpty() ? new String[0] : alternatives.split(" \\| ", -1)) {
        Matcher weighted = WEIGHT.matcher(each);
        current.addAll(
            weighted.matches()
                ? Collections.nCopies(Integer.parseInt(weighted.group(1)), weighted.group(2))
                : List.of(each));
      }
    }
    rules.put("none", List.of(""));
    return rules;
  }

  static String text(String resource) {
    try (InputStream text = Grammar.class.getResourceAsStream(resource)) {
      return new String(text.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a random text for a rule.
  String generate(String rule) {
    repeated.clear();
    return expand(rule);
  }

  private String expand(String rule) {
    List<String> alternatives = Objects.requireNonNull(RULES.get(rule), rule);
    String chosen =
        alternatives.get(
            Collections.frequency(open, rule) >= RECURSION_MAX
                ? 0
                : random.nextInt(alternatives.size()));
    if (Character.isUpperCase(rule.charAt(0))) {
      fixed.putIfAbsent(rule, chosen);
      chosen = fixed.get(rule);
    }
    open.add(rule);
    String text =
        REFERENCE
            .matcher(chosen)
            .replaceAll(
                name ->
                    Matcher.quoteReplacement(
                        name.group(2).isEmpty() ? expand(name.group(1)) : repeat(name.group(1))));
    open.removeLast();
    return text;
  }

  private String repeat(String rule) {
    if (!repeated.containsKey(rule)) {
      repeated.put(rule, expand(rule));
    }
    return repeated.get(rule);
  }
}
