package dev.pinfold.acceptance.released;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What of a released [Listing] a later one breaks.
///
/// A line without `needs` promises something: it must still be there. A line `X needs Y` says what
/// a user of X must do: a new one breaks those who use X already. Of `X needs at most 9` and
/// `X needs at least 1` only a narrower bound does.
final class Comparison {

  private static final String NEEDS = " needs ";
  private static final Pattern BOUND =
      Pattern.compile("(.* needs at (most|least) )(-?\\d+)(.*)", Pattern.DOTALL);

  private Comparison() {}

  /// Returns the broken lines, each prefixed with `gone:` or `new:`.
  static List<String> broken(Set<String> released, Set<String> today) {
    List<String> broken = new ArrayList<>();
    for (String line : released) {
      if (!line.contains(NEEDS) && !today.contains(line)) {
        broken.add("gone: " + line);
      }
    }
    for (String line : today) {
      int needs = line.indexOf(NEEDS);
      if (needs >= 0
          && !released.contains(line)
          && isKnown(released, line.substring(0, needs))
          && !isWider(released, line)) {
        broken.add("new: " + line);
      }
    }
    return broken;
  }

  private static boolean isKnown(Collection<String> released, String subject) {
    return released.stream()
        .anyMatch(line -> line.equals(subject) || line.startsWith(subject + " "));
  }

  /// Whether a bound was there before and allowed less.
  private static boolean isWider(Collection<String> released, String line) {
    Matcher now = BOUND.matcher(line);
    if (!now.matches()) {
      return false;
    }
    return released.stream()
        .map(BOUND::matcher)
        .filter(Matcher::matches)
        .filter(then -> then.group(1).equals(now.group(1)) && then.group(4).equals(now.group(4)))
        .anyMatch(
            then -> {
              int grown = Long.compare(Long.parseLong(now.group(3)), Long.parseLong(then.group(3)));
              return now.group(2).equals("most") ? grown >= 0 : grown <= 0;
            });
  }
}
