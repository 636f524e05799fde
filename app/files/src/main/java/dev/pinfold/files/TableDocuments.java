package dev.pinfold.files;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.files.TableRows.Cell;
import dev.pinfold.files.TableRows.Row;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts the rows of a CSV table to JSON documents. The header row provides the field names; a
/// name with dots is a path, as in the output of `mongoexport`. Title rows above the header (one
/// cell, followed by a row with more) are skipped.
///
/// An unquoted cell that is a JSON number, `true` or `false` keeps that type. Every other cell
/// becomes a string, which preserves values such as `007` and `+49 30`. In a semicolon-separated
/// table, `1.234,5` is a number too, because spreadsheets use semicolons in locales with a decimal
/// comma; see [ColumnNumbers].
/// An empty cell produces no field.
///
/// One thread reads the rows; any thread may convert them to documents.
public final class TableDocuments {

  private static final JsonFactory FACTORY = new JsonFactory();

  /// The number and the size of the rows from which decimal marks are inferred.
  private static final int SAMPLE_ROWS = 10_000;
  private static final int SAMPLE_CHARS = 1 << 20;

  private static final int DEPTH_MAX = 100;
  private static final int TITLES_MAX = 20;

  private final TableRows rows;
  private final boolean allText;
  private final @Nullable DecimalMark mark;
  private List<List<String>> header = List.of();
  private List<Long> titleLines = List.of();
  private ColumnNumbers numbers = new ColumnNumbers(',', List.of(), null);

  /// Rows that were read in search of the header, or as a sample.
  private final Deque<Row> ahead = new ArrayDeque<>();

  /// Reads text in UTF-8; the caller closes it.
  ///
  /// @param allText whether no cell is a number or a boolean
  /// @param mark the decimal mark, or null to infer it for each column
  public TableDocuments(InputStream in, boolean allText, @Nullable DecimalMark mark) {
    this.mark = mark;
    this.rows = new TableRows(in);
    this.allText = allText;
  }

  /// The next row below the header, or null at the end.
  ///
  /// @throws ProblemException `invalid_header`
  public @Nullable Row next() throws IOException {
    if (header.isEmpty()) {
      Row row = rows.next();
      while (row != null
          && filled(row) == 1
          && ahead.size() < TITLES_MAX
          && row.text().length() < SAMPLE_CHARS) {
        ahead.add(row);
        row = rows.next();
      }
      if (row != null && filled(row) > 1) {
        titleLines = ahead.stream().map(Row::line).toList();
        ahead.clear();
      }
      if (row != null) {
        ahead.add(row);
      }
      if (ahead.isEmpty()) {
        return null;
      }
      header = header(ahead.remove());
      sample();
    }
    return ahead.isEmpty() ? rows.next() : ahead.remove();
  }

  /// Returns the numbers of the lines above the header that were skipped as titles.
  public List<Long> titleLines() {
    return titleLines;
  }

  private void sample() throws IOException {
    long chars = 0;
    while (!allText && mark == null && ahead.size() < SAMPLE_ROWS && chars < SAMPLE_CHARS) {
      Row row = rows.next();
      if (row == null) {
        break;
      }
      ahead.add(row);
      chars += row.text().length();
    }
    numbers = new ColumnNumbers(rows.separator(), ahead, mark);
  }

  private static long filled(Row row) {
    return row.cells().stream().filter(cell -> !cell.text().isBlank()).count();
  }

  private static List<List<String>> header(Row row) {
    List<List<String>> names = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (Cell cell : row.cells()) {
      String name = cell.text().strip();
      name = name.equalsIgnoreCase("_id") ? "_id" : name;
      List<String> path = name.isEmpty() ? List.of() : List.of(name.split("\\.", DEPTH_MAX + 1));
      if (path.size() > DEPTH_MAX) {
        throw invalid(
            ErrorCodes.INVALID_HEADER,
            row.line(),
            "a column name has more than " + DEPTH_MAX + " levels");
      }
      if (names.size() == TableRows.CELLS_MAX) {
        throw invalid(
            ErrorCodes.INVALID_HEADER, row.line(), "more than " + TableRows.CELLS_MAX + " columns");
      }
      if (!path.isEmpty() && !seen.add(name)) {
        throw invalid(ErrorCodes.INVALID_HEADER, row.line(), "duplicate column name " + name);
      }
      names.add(path.contains("") ? List.of(name) : path);
    }
    return names;
  }

  private static ProblemException invalid(String code, long line, String what) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, code, "line " + line + ": " + what).with("line", line));
  }

  /// The document that a row is.
  ///
  /// @throws ProblemException `invalid_row`, `ambiguous_number`
  public byte[] json(Row row) {
    if (row.text().length() > TableRows.LINE_CHARS_MAX) {
      throw invalidRow("the row is longer than " + TableRows.LINE_CHARS_MAX + " characters");
    }
    List<Cell> cells = row.cells();
    if (row.text().indexOf('\uFFFD') >= 0) {
      throw invalidRow("the text is not UTF-8");
    }
    boolean allQuoted = cells.stream().allMatch(cell -> cell.quoted() || cell.text().isBlank());
    Map<String, Object> document = new LinkedHashMap<>();
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i);
      cell = allQuoted ? new Cell(cell.text(), false) : cell;
      if (cell.text().isBlank()) {
        continue;
      }
      List<String> path = i < header.size() ? header.get(i) : List.of();
      if (path.isEmpty()) {
        throw invalidRow("cell " + (i + 1) + " has a value but no column name in the header");
      }
      put(document, path, new Value(i, cell));
    }
    try (ByteArrayBuilder out = new ByteArrayBuilder(row.text().length() * 2)) {
      try (JsonGenerator generator = FACTORY.createGenerator(out)) {
        write(document, generator);
      }
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error on a byte array", e);
    }
  }

  private record Value(int column, Cell cell) {}

  private static ProblemException invalidRow(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_ROW, what));
  }

  @SuppressWarnings("unchecked")
  private static void put(Map<String, Object> document, List<String> path, Value value) {
    Map<String, Object> at = document;
    for (String name : path.subList(0, path.size() - 1)) {
      Object below = at.computeIfAbsent(name, _ -> new LinkedHashMap<String, Object>());
      if (!(below instanceof Map<?, ?> object)) {
        throw invalidRow(
            "column "
                + String.join(".", path)
                + " is nested in column "
                + name
                + ", which also has a value");
      }
      at = (Map<String, Object>) object;
    }
    if (at.putIfAbsent(path.getLast(), value) != null) {
      throw invalidRow(
          "column " + String.join(".", path) + " has a value, but other columns are nested in it");
    }
  }

  private void write(Map<?, ?> members, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (Map.Entry<?, ?> member : members.entrySet()) {
      out.writeFieldName(String.valueOf(member.getKey()));
      if (member.getValue() instanceof Value(int column, Cell(String text, boolean quoted))) {
        write(column, text, quoted, out);
      } else if (member.getValue() instanceof Map<?, ?> below) {
        write(below, out);
      }
    }
    out.writeEndObject();
  }

  private void write(int column, String text, boolean quoted, JsonGenerator out)
      throws IOException {
    String value = quoted ? text : text.strip();
    String number = quoted || allText ? null : numbers.number(column, value);
    if (quoted || allText) {
      out.writeString(value);
    } else if (number != null) {
      out.writeNumber(number);
    } else if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) {
      out.writeBoolean(value.equalsIgnoreCase("true"));
    } else {
      out.writeString(value);
    }
  }
}
