package dev.pinfold.files;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses CSV as spreadsheets save it. Cells are separated by commas, semicolons, tabs or vertical
/// bars; they may be quoted, and quoted cells may contain line breaks. Empty rows are skipped.
///
/// The separator is set by a leading `sep=;` line, or detected from the first row that has one.
///
/// Not thread-safe.
public final class TableRows {

  /// What may stand between cells, the surest first.
  private static final char[] SEPARATORS = {'\t', ';', ',', '|'};

  private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=(.)\"?");

  /// The most lines of one row: a quote that never ends must not swallow the file.
  private static final int ROW_LINES_MAX = 1_000;

  private final BufferedReader in;
  private long line;
  private char separator;

  /// A cell.
  ///
  /// @param quoted whether it stood in quotes
  public record Cell(String text, boolean quoted) {}

  /// A row.
  ///
  /// @param line where it begins, counted from 1
  /// @param text as it came
  public record Row(long line, String text, List<Cell> cells) {}

  /// Reads text in UTF-8; the caller closes it.
  public TableRows(InputStream in) {
    this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8), 1 << 16);
  }

  /// The next row, or null at the end.
  public @Nullable Row next() throws IOException {
    while (true) {
      String text = in.readLine();
      if (text == null) {
        return null;
      }
      long begin = ++line;
      Matcher named = SEPARATOR_LINE.matcher(text);
      if (separator == 0 && named.matches()) {
        separator = named.group(1).charAt(0);
        continue;
      }
      text = whole(text);
      if (separator == 0) {
        separator = separatorOf(text);
      }
      List<Cell> cells = cells(text, separator == 0 ? ',' : separator);
      // Around a table that was copied from a page of text stand three backticks.
      if (!text.startsWith("```") && cells.stream().anyMatch(cell -> !cell.text().isBlank())) {
        return new Row(begin, text, cells);
      }
    }
  }

  /// What stands between the cells of the rows so far; 0 if that is not known.
  char separator() {
    return separator;
  }

  /// The row with the lines on which a quoted cell goes on.
  private String whole(String first) throws IOException {
    if (!isOpen(first)) {
      return first;
    }
    StringBuilder whole = new StringBuilder(first);
    in.mark(1 << 20);
    for (int lines = 1; lines < ROW_LINES_MAX && whole.length() < 1 << 19; lines++) {
      String more = in.readLine();
      if (more == null) {
        break;
      }
      whole.append('\n').append(more);
      if (more.indexOf('"') >= 0 && !isOpen(whole)) {
        line += lines;
        return whole.toString();
      }
    }
    // The quote is a mistake of its line only.
    in.reset();
    return first;
  }

  private static boolean isOpen(CharSequence text) {
    return text.chars().filter(c -> c == '"').count() % 2 == 1;
  }

  /// The separator of a row, or 0 if it has none.
  public static char separatorOf(String row) {
    for (char separator : SEPARATORS) {
      if (cells(row, separator).size() > 1) {
        return separator;
      }
    }
    return 0;
  }

  /// The cells of a row.
  public static List<Cell> cells(String row, char separator) {
    List<Cell> cells = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    boolean inQuotes = false;
    boolean quoted = false;
    for (int i = 0; i < row.length(); i++) {
      char c = row.charAt(i);
      if (inQuotes && c == '"' && i + 1 < row.length() && row.charAt(i + 1) == '"') {
        cell.append('"');
        i++;
      } else if (c == '"' && (inQuotes || cell.toString().isBlank())) {
        inQuotes = !inQuotes;
        quoted = true;
      } else if (c == separator && !inQuotes) {
        cells.add(new Cell(cell.toString(), quoted));
        cell.setLength(0);
        quoted = false;
      } else {
        cell.append(c);
      }
    }
    cells.add(new Cell(cell.toString(), quoted));
    return cells;
  }
}
