package dev.pinfold.cli.reference;

import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a generated Markdown page.
public final class Markdown {

  /// Matches a code span, or a character outside one that Markdown would interpret.
  private static final Pattern SPECIAL =
      Pattern.compile("`[^`]*`|([\\\\*<$\\[]|(?<![A-Za-z0-9])_|_(?![A-Za-z0-9]))");

  private final StringBuilder out = new StringBuilder();

  public Markdown(String title) {
    out.append("<!-- Generated from the code by `./dev reference`. Do not edit. -->\n");
    heading(1, title);
  }

  public void heading(int level, String text) {
    paragraph("#".repeat(level) + " " + text);
  }

  /// Adds a block that is already Markdown.
  public void paragraph(String markdown) {
    out.append('\n').append(markdown.strip()).append('\n');
  }

  void codeBlock(List<String> lines) {
    paragraph("```\n" + String.join("\n", lines) + "\n```");
  }

  /// Starts a table, which [#row] continues.
  public void table(String... headings) {
    out.append('\n');
    row(headings);
    row(Collections.nCopies(headings.length, "---").toArray(String[]::new));
  }

  /// Adds a table row whose cells are already Markdown.
  public void row(String... cells) {
    for (String cell : cells) {
      out.append("| ").append(cell.replace("|", "\\|")).append(' ');
    }
    out.append("|\n");
  }

  /// Converts plain text to one line of Markdown, keeping its code spans.
  public static String text(String plain) {
    return SPECIAL
        .matcher(plain.strip().replaceAll("\\s+", " "))
        .replaceAll(
            found ->
                Matcher.quoteReplacement((found.group(1) == null ? "" : "\\") + found.group()));
  }

  public static String code(String plain) {
    return "`" + plain + "`";
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
