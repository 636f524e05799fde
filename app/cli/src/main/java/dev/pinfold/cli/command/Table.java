package dev.pinfold.cli.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Prints a list in the requested format: a table fitted to the terminal, names only, or JSON
/// lines.
///
/// The first rows determine the column widths, so a list of any length is streamed. Cells are
/// truncated only on a terminal. When the default format is piped, the header goes to standard
/// error so that every line of standard output is a row.
public final class Table implements AutoCloseable {

  private static final int SAMPLE = 100;
  private static final String GAP = "  ";

  private final Output output;
  private final int columnsOfTerminal;
  private final List<Column> columns;
  private final int[] shown;

  /// Rows buffered until the column widths are known.
  private final List<String[]> waiting = new ArrayList<>();

  private int @Nullable [] widths;

  Table(Output output, int columnsOfTerminal, Column... columns) {
    this.output = output;
    this.columnsOfTerminal = columnsOfTerminal;
    this.columns = List.of(columns);
    this.shown =
        IntStream.range(0, columns.length)
            .filter(i -> output.format() == Format.WIDE || !columns[i].isWide())
            .toArray();
  }

  /// Prints a row.
  ///
  /// @param value the JSON form
  /// @param cells one per column; the first is used for `-o name`
  public void row(Object value, String... cells) {
    switch (output.format()) {
      case JSON -> output.json(value);
      case NAME -> output.line(cells[0]);
      case TEXT, TABLE, WIDE -> {
        waiting.add(
            Arrays.stream(shown).mapToObj(i -> PlainText.of(cells[i])).toArray(String[]::new));
        if (widths != null || waiting.size() == SAMPLE) {
          print();
        }
      }
    }
  }

  /// Prints an indented remark under the last row, in text formats only.
  public void remark(String text) {
    if (output.isText()) {
      print();
      output.line("    " + text);
    }
  }

  private void print() {
    int[] known = widths;
    if (known == null) {
      known = widths();
      widths = known;
      String header =
          line(
              Arrays.stream(shown).mapToObj(i -> columns.get(i).header()).toArray(String[]::new),
              known);
      if (output.format() == Format.TEXT && columnsOfTerminal == 0) {
        output.note(header);
      } else {
        output.line(header);
      }
    }
    for (String[] cells : waiting) {
      output.line(line(cells, known));
    }
    waiting.clear();
  }

  private int[] widths() {
    int[] found = Arrays.stream(shown).map(i -> columns.get(i).header().length()).toArray();
    for (String[] cells : waiting) {
      for (int i = 0; i < found.length; i++) {
        found[i] = Math.max(found[i], TextWidth.of(cells[i]));
      }
    }
    if (columnsOfTerminal > 0 && output.format() != Format.WIDE) {
      narrow(found);
    }
    return found;
  }

  /// Shrinks the widest truncatable column until the table fits.
  private void narrow(int[] found) {
    int tooMuch =
        Arrays.stream(found).sum() + GAP.length() * (found.length - 1) - columnsOfTerminal;
    for (; tooMuch > 0; tooMuch--) {
      int widest = -1;
      for (int i = 0; i < found.length; i++) {
        int least = columns.get(shown[i]).least();
        if (least > 0 && found[i] > least && (widest < 0 || found[i] > found[widest])) {
          widest = i;
        }
      }
      if (widest < 0) {
        return;
      }
      found[widest]--;
    }
  }

  private String line(String[] cells, int[] known) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < cells.length; i++) {
      Column column = columns.get(shown[i]);
      boolean mayBeCut =
          columnsOfTerminal > 0 && output.format() != Format.WIDE && column.least() > 0;
      String cell = mayBeCut ? TextWidth.cut(cells[i], known[i]) : cells[i];
      String space = " ".repeat(Math.max(0, known[i] - TextWidth.of(cell)));
      line.append(i == 0 ? "" : GAP).append(column.isNumber() ? space + cell : cell + space);
    }
    return line.toString().stripTrailing();
  }

  /// Prints the buffered rows. An empty table has no header.
  @Override
  public void close() {
    if (!waiting.isEmpty()) {
      print();
    }
  }
}
