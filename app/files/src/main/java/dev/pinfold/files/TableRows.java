package dev.pinfold.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
  public static final List<Character> SEPARATORS = List.of('\t', ';', ',', '|');

  /// The line with which a spreadsheet names its separator.
  public static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=(.)\"?");

  /// The most lines of one row: a quote that never ends must not swallow the file.
  private static final int ROW_LINES_MAX = 1_000;

  /// The size of a row with several lines.
  private static final int ROW_CHARS_MAX = 1 << 19;

  /// The size of a line, which is that of the largest document.
  static final int LINE_CHARS_MAX = 16 << 20;

  /// More columns than a spreadsheet can have. The last cell of a wider row contains the rest.
  static final int CELLS_MAX = 20_000;

  private final Reader in;
  private final char[] buffer = new char[1 << 16];
  private int at;
  private int end;
  private boolean afterCr;

  /// Lines that were read in search of a closing quote.
  private final Deque<String> ahead = new ArrayDeque<>();

  private long line;
  private char separator;

  /// A cell.
  ///
  /// @param quoted whether it stood in quotes
  public record Cell(String text, boolean quoted) {}

  /// A row.
  ///
  /// @param line where it begins, counted from 1
  /// @param text as it came; cut off after one character more than the limit of a line
  public record Row(long line, String text, char separator) {

    /// Splits the row. Cells take many times the memory of the text, so they are not kept.
    public List<Cell> cells() {
      return TableRows.cells(text, separator);
    }

    /// Returns whether all cells are empty.
    public boolean isBlank() {
      return text.chars().noneMatch(c -> c != separator && Character.isLetterOrDigit(c))
          && cells().stream().allMatch(cell -> cell.text().isBlank());
    }
  }

  /// Reads text in UTF-8; the caller closes it.
  public TableRows(InputStream in) {
    this.in = new InputStreamReader(in, StandardCharsets.UTF_8);
  }

  /// The next row, or null at the end.
  public @Nullable Row next() throws IOException {
    while (true) {
      String text = nextLine();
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
      Row row = new Row(begin, text, separator == 0 ? ',' : separator);
      // Around a table that was copied from a page of text stand three backticks.
      if (!text.startsWith("```") && !row.isBlank()) {
        return row;
      }
    }
  }

  /// What stands between the cells of the rows so far; 0 if that is not known.
  char separator() {
    return separator;
  }

  /// The row with the lines on which a quoted cell goes on.
  private String whole(String first) throws IOException {
    if (!hasOddQuotes(first)) {
      return first;
    }
    List<String> lines = new ArrayList<>(List.of(first));
    long chars = first.length();
    while (lines.size() < ROW_LINES_MAX && chars < ROW_CHARS_MAX) {
      String more = nextLine();
      if (more == null) {
        break;
      }
      lines.add(more);
      chars += more.length() + 1;
      if (hasOddQuotes(more)) {
        line += lines.size() - 1;
        return String.join("\n", lines);
      }
    }
    // The quote is a mistake of its line only.
    lines.subList(1, lines.size()).reversed().forEach(ahead::addFirst);
    return first;
  }

  /// Returns whether a line opens or closes a quoted cell that spans lines.
  public static boolean hasOddQuotes(String text) {
    return text.indexOf('"') >= 0 && text.chars().filter(c -> c == '"').count() % 2 == 1;
  }

  /// Reads a line that ends with LF, CRLF or CR. Returns null at the end.
  private @Nullable String nextLine() throws IOException {
    if (!ahead.isEmpty()) {
      return ahead.remove();
    }
    StringBuilder text = new StringBuilder();
    while (at < end || fill()) {
      if (afterCr) {
        afterCr = false;
        at += buffer[at] == '\n' ? 1 : 0;
      }
      int from = at;
      while (at < end && buffer[at] != '\n' && buffer[at] != '\r') {
        at++;
      }
      text.append(buffer, from, Math.min(at - from, LINE_CHARS_MAX + 1 - text.length()));
      if (at < end) {
        afterCr = buffer[at++] == '\r';
        return text.toString();
      }
    }
    return text.isEmpty() ? null : text.toString();
  }

  private boolean fill() throws IOException {
    at = 0;
    end = Math.max(0, in.read(buffer));
    return end > 0;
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
    boolean blank = true;
    for (int i = 0; i < row.length(); i++) {
      char c = row.charAt(i);
      if (inQuotes && c == '"' && i + 1 < row.length() && row.charAt(i + 1) == '"') {
        cell.append('"');
        blank = false;
        i++;
      } else if (c == '"' && (inQuotes || blank)) {
        inQuotes = !inQuotes;
        quoted = true;
      } else if (c == separator && !inQuotes && cells.size() < CELLS_MAX) {
        cells.add(new Cell(cell.toString(), quoted));
        cell.setLength(0);
        quoted = false;
        blank = true;
      } else {
        cell.append(c);
        blank &= Character.isWhitespace(c);
      }
    }
    cells.add(new Cell(cell.toString(), quoted));
    return cells;
  }
}
