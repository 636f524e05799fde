package dev.pinfold.documents.query;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.pinfold.base.Operation;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A regular expression of `$regex`. Matching takes time linear in the text and the pattern, so
/// lookaround and backreferences are not supported.
public final class TextPattern {

  private static final int CHARS_MAX = 10_000;

  /// How many characters a pattern may ask for, repetitions counted.
  private static final int SIZE_MAX = 10_000;

  private static final int DEPTH_MAX = 100;

  /// The largest product of pattern size and text length that is matched without interruption.
  private static final int UNCHECKED_COST_MAX = 1 << 20;

  private static final String KNOWN_OPTIONS = "imsxu";

  private final Pattern pattern;
  private final String text;
  private final String prefix;

  private TextPattern(Pattern pattern, String text, String prefix) {
    this.pattern = pattern;
    this.text = text;
    this.prefix = prefix;
  }

  /// Parses a pattern.
  ///
  /// @param options of the letters `i`, `m`, `s`, `x` and `u`, as MongoDB has them
  /// @throws dev.pinfold.base.ProblemException `invalid_filter`
  public static TextPattern parse(String regex, String options) {
    for (int i = 0; i < options.length(); i++) {
      if (KNOWN_OPTIONS.indexOf(options.charAt(i)) < 0) {
        throw FilterParser.wrong("$options supports i, m, s, x and u, not " + options.charAt(i));
      }
    }
    if (regex.length() > CHARS_MAX) {
      throw FilterParser.wrong("the $regex pattern has more than " + CHARS_MAX + " characters");
    }
    Scanner scanner = new Scanner(regex, options.indexOf('m') >= 0, options.indexOf('x') >= 0);
    String translated = scanner.translated();
    int flags = options.indexOf('i') >= 0 ? Pattern.CASE_INSENSITIVE : 0;
    flags |= options.indexOf('m') >= 0 ? Pattern.MULTILINE : 0;
    flags |= options.indexOf('s') >= 0 ? Pattern.DOTALL : 0;
    try {
      return new TextPattern(
          Pattern.compile(translated, flags),
          "/" + regex + "/" + options,
          (flags & ~Pattern.DOTALL) == 0 && options.indexOf('x') < 0 ? prefix(regex) : "");
    } catch (PatternSyntaxException e) {
      throw FilterParser.wrong(
          "invalid $regex pattern "
              + (e.getPattern() == null ? regex : e.getPattern())
              + " ("
              + e.getDescription()
              + "); lookaround and backreferences are not supported");
    }
  }

  /// Returns whether the pattern matches anywhere in a string.
  public boolean isIn(String where) {
    int cost = pattern.programSize();
    long total = (long) cost * where.length();
    if (total > UNCHECKED_COST_MAX) {
      return pattern.matcher(new Metered(where, cost)).find();
    }
    Operation.progress(total);
    return pattern.matcher(where).find();
  }

  /// A string that reports each character read as progress, so that a long match can be cancelled.
  private record Metered(String text, int cost) implements CharSequence {
    @Override
    public char charAt(int index) {
      Operation.progress(cost);
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /// What every text begins with in which it is found; may be empty.
  String prefix() {
    return prefix;
  }

  /// The pattern that [#toString] has printed.
  static TextPattern of(String text) {
    int end = text.lastIndexOf('/');
    return parse(text.substring(1, end), text.substring(end + 1));
  }

  @Override
  public String toString() {
    return text;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TextPattern pattern && pattern.text.equals(text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  private static String prefix(String regex) {
    if (!regex.startsWith("^") || regex.indexOf('|') >= 0) {
      return "";
    }
    StringBuilder prefix = new StringBuilder();
    for (int i = 1; i < regex.length(); i++) {
      char c = regex.charAt(i);
      if ("*?{".indexOf(c) >= 0) {
        // The character before may be missing.
        prefix.setLength(Math.max(0, prefix.length() - 1));
        break;
      }
      if (regex.startsWith("\\Q", i)) {
        int end = regex.indexOf("\\E", i + 2);
        prefix.append(regex, i + 2, end < 0 ? regex.length() : end);
        i = end < 0 ? regex.length() : end + 1;
        continue;
      }
      boolean escaped = c == '\\' && i + 1 < regex.length() && isMark(regex.charAt(i + 1));
      if (escaped) {
        c = regex.charAt(++i);
      } else if (isMark(c) && "-_/ :,;@#%&=~'\"<>!`}".indexOf(c) < 0) {
        break;
      }
      prefix.append(c);
    }
    // Half of a character is no prefix.
    int length = prefix.length();
    return length > 0 && Character.isHighSurrogate(prefix.charAt(length - 1))
        ? prefix.substring(0, length - 1)
        : prefix.toString();
  }

  /// Returns whether the character is neither a letter nor a digit.
  private static boolean isMark(char c) {
    return c < 0x80 && !Character.isLetterOrDigit(c);
  }

  /// Reads a pattern as PCRE has it, measures it, and writes what the library calls by other names.
  private static final class Scanner {
    private final String regex;
    private final boolean extended;
    private final StringBuilder out = new StringBuilder();

    /// What is open: the size of a group so far, and whether `$` ends lines in it.
    private final Deque<Group> groups = new ArrayDeque<>();

    private Group group;

    /// The size of what a repetition would repeat.
    private long last;

    private int at;

    private static final class Group {
      private long size;
      private boolean lines;

      Group(boolean lines) {
        this.lines = lines;
      }
    }

    Scanner(String regex, boolean lines, boolean extended) {
      this.regex = regex;
      this.extended = extended;
      this.group = new Group(lines);
    }

    String translated() {
      while (at < regex.length()) {
        char c = regex.charAt(at);
        switch (c) {
          case '\\' -> escape();
          case '[' -> characters();
          case '(' -> open();
          case ')' -> close();
          case '{' -> repetition();
          case '$' -> {
            // At the end, or before the line break that ends the text.
            copy(group.lines ? "$" : "(?:\\n?\\z)", 1);
            sized(1);
          }
          default -> {
            if (extended && Character.isWhitespace(c)) {
              at++;
            } else if (extended && c == '#') {
              int end = regex.indexOf('\n', at);
              at = end < 0 ? regex.length() : end;
            } else {
              copy(String.valueOf(c), 1);
              sized(1);
            }
          }
        }
      }
      return out.toString();
    }

    private void copy(String translated, int chars) {
      out.append(translated);
      at += chars;
    }

    private void sized(long size) {
      last = size;
      group.size += size;
      if (group.size > SIZE_MAX) {
        throw FilterParser.wrong(
            "the $regex pattern has too many repetitions: it expands to more than "
                + SIZE_MAX
                + " characters");
      }
    }

    private void escape() {
      int end = Math.min(regex.length(), at + 2);
      if (regex.startsWith("\\Q", at)) {
        int close = regex.indexOf("\\E", at);
        end = close < 0 ? regex.length() : close + 2;
      }
      String escaped = regex.substring(at, end);
      copy(escaped.equals("\\Z") ? "(?:\\n?\\z)" : escaped, escaped.length());
      sized(escaped.length());
    }

    private void characters() {
      int end = at + 1;
      end += regex.startsWith("^", end) ? 1 : 0;
      end += regex.startsWith("]", end) ? 1 : 0;
      while (end < regex.length() && regex.charAt(end) != ']') {
        boolean named = regex.startsWith("[:", end) && regex.indexOf(":]", end) > 0;
        end = named ? regex.indexOf(":]", end) + 2 : end + (regex.charAt(end) == '\\' ? 2 : 1);
      }
      end = Math.min(regex.length(), end + 1);
      copy(regex.substring(at, end), end - at);
      sized(1);
    }

    private void open() {
      if (groups.size() >= DEPTH_MAX) {
        throw FilterParser.wrong(
            "the $regex pattern has more than " + DEPTH_MAX + " levels of nested groups");
      }
      boolean lines = group.lines;
      int end = at + 1;
      if (regex.startsWith("(?", at)) {
        end = at + 2;
        boolean on = true;
        while (end < regex.length() && "imsUx-".indexOf(regex.charAt(end)) >= 0) {
          on &= regex.charAt(end) != '-';
          lines = regex.charAt(end) == 'm' ? on : lines;
          end++;
        }
        if (end < regex.length() && regex.charAt(end) == ')') {
          // Flags for the rest of the group around.
          group.lines = lines;
          copy(regex.substring(at, end + 1), end + 1 - at);
          return;
        }
      }
      copy(regex.substring(at, end), end - at);
      groups.push(group);
      group = new Group(lines);
    }

    private void close() {
      copy(")", 1);
      if (!groups.isEmpty()) {
        long size = group.size + 1;
        group = groups.pop();
        sized(size);
      }
    }

    /// A repetition such as `{2,5}`.
    private void repetition() {
      int end = at + 1;
      int number = 0;
      int most = 0;
      while (end < regex.length() && "0123456789,".indexOf(regex.charAt(end)) >= 0) {
        char c = regex.charAt(end++);
        number = c == ',' ? 0 : Math.min(SIZE_MAX, number * 10 + c - '0');
        most = Math.max(most, number);
      }
      boolean repeats = end < regex.length() && regex.charAt(end) == '}' && end > at + 1;
      copy(repeats ? regex.substring(at, end + 1) : "{", repeats ? end + 1 - at : 1);
      long one = last;
      sized(repeats ? one * Math.max(0, most - 1) : 1);
      last = repeats ? one * Math.max(1, most) : 1;
    }
  }
}
