package dev.pinfold.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Prints JSON objects as a [Table]. Each column is declared together with the source of its cells.
public final class JsonTable {

  private final Output output;
  private final List<Column> columns = new ArrayList<>();
  private final List<Function<JsonNode, String>> cells = new ArrayList<>();

  public JsonTable(Output output) {
    this.output = output;
  }

  /// Adds a column that shows a field.
  public JsonTable add(Column column, String field) {
    return add(column, row -> row.path(field).asText());
  }

  /// Adds a column whose cells are computed.
  public JsonTable add(Column column, Function<JsonNode, String> cell) {
    columns.add(column);
    cells.add(cell);
    return this;
  }

  /// Prints the elements of an array.
  public void print(JsonNode rows) {
    print(rows.valueStream());
  }

  public void print(Stream<JsonNode> rows) {
    try (Table table = output.table(columns.toArray(Column[]::new))) {
      rows.forEach(row ->
          table.row(row, cells.stream().map(cell -> cell.apply(row)).toArray(String[]::new)));
    }
  }
}
