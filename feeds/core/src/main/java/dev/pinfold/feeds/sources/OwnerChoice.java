package dev.pinfold.feeds.sources;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Selects owners. An owner is selected if it matches a positive term, or if there are no positive
/// terms, unless it matches a term prefixed with `!`.
///
/// @param terms each a name, a name prefix followed by `*`, or `K/N` for the Kth of N partitions
public record OwnerChoice(List<String> terms) {
  private static final Pattern TERM =
      Pattern.compile("!?(?:[\\w.@-]{1,64}\\*?|([1-9]\\d{0,3})/([1-9]\\d{0,3}))");

  public OwnerChoice {
    terms = terms.stream().sorted().toList();
  }

  public static boolean isTerm(String text) {
    Matcher term = TERM.matcher(text);
    return term.matches()
        && (term.group(1) == null
            || Integer.parseInt(term.group(1)) <= Integer.parseInt(term.group(2)));
  }

  boolean has(int number, String name) {
    boolean anyNamed = false;
    boolean named = false;
    for (String term : terms) {
      if (!term.startsWith("!")) {
        anyNamed = true;
        named |= names(term, number, name);
      } else if (names(term.substring(1), number, name)) {
        return false;
      }
    }
    return named || !anyNamed;
  }

  private static boolean names(String term, int number, String name) {
    int slash = term.indexOf('/');
    if (slash > 0) {
      return (number - 1) % Integer.parseInt(term.substring(slash + 1)) + 1
          == Integer.parseInt(term.substring(0, slash));
    }
    return term.endsWith("*")
        ? name.regionMatches(0, term, 0, term.length() - 1)
        : name.equals(term);
  }
}
