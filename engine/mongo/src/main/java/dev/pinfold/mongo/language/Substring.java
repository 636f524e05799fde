package dev.pinfold.mongo.language;

/// Searches for a string in linear time (Knuth-Morris-Pratt). [String#indexOf] is quadratic on
/// repetitive text.
final class Substring {
  private final String wanted;

  /// For each prefix of `wanted`, the length of its longest proper prefix that is also its suffix.
  private final int[] borders;

  Substring(String wanted) {
    this.wanted = wanted;
    this.borders = new int[wanted.length()];
    for (int at = 1; at < wanted.length(); at++) {
      borders[at] = advance(borders[at - 1], wanted.charAt(at));
    }
  }

  private int advance(int matched, char next) {
    int length = matched;
    while (length > 0 && wanted.charAt(length) != next) {
      length = borders[length - 1];
    }
    return wanted.charAt(length) == next ? length + 1 : 0;
  }

  /// Returns the index of the first occurrence at or after `from`, or -1.
  int in(String text, int from) {
    int at = from;
    int matched = 0;
    while (matched < wanted.length() && at < text.length()) {
      matched = advance(matched, text.charAt(at++));
    }
    return matched == wanted.length() ? at - matched : -1;
  }
}
