package dev.pinfold.cli.db;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.ArrayList;
import java.util.List;

/// Splits a line into words as a shell does. Blanks separate words, `'…'` is literal, `"…"` allows
/// `\"` and `\\`, an unquoted `\` escapes the next character, and `#` starts a comment.
///
/// Nothing is expanded.
final class ShellWords {

  private final String line;
  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private boolean inWord;
  private int at;

  private ShellWords(String line) {
    this.line = line;
  }

  /// @throws ProblemException `invalid_batch` if a quote is not closed
  static List<String> of(String line) {
    ShellWords words = new ShellWords(line);
    words.read();
    return words.words;
  }

  private void read() {
    while (at < line.length()) {
      char c = line.charAt(at++);
      if (c == ' ' || c == '\t' || c == '\r') {
        end();
      } else if (c == '#' && !inWord) {
        return;
      } else {
        inWord = true;
        part(c);
      }
    }
    end();
  }

  private void part(char c) {
    switch (c) {
      case '\'' -> quoted('\'');
      case '"' -> quoted('"');
      case '\\' -> word.append(next());
      default -> word.append(c);
    }
  }

  private void quoted(char quote) {
    for (char c = next(); c != quote; c = next()) {
      boolean escapes = quote == '"' && c == '\\' && at < line.length();
      char following = escapes ? line.charAt(at) : '\0';
      if (following == '"' || following == '\\') {
        at++;
        word.append(following);
      } else {
        word.append(c);
      }
    }
  }

  private char next() {
    if (at == line.length()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_BATCH,
              "unterminated quote or trailing backslash"));
    }
    return line.charAt(at++);
  }

  private void end() {
    if (inWord) {
      words.add(word.toString());
      word.setLength(0);
      inWord = false;
    }
  }
}
