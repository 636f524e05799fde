package dev.pinfold.feeds;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A column of a [PinRow], whose value is read from a `T`.
///
/// @param fields the nested columns if the type is [Type#ROWS], otherwise empty
public record Column<T>(String name, Type type, List<Column<?>> fields, Writer<T> writer) {
  /// The logical type, which each sink maps to one of its own types.
  public enum Type {
    TEXT,
    /// A string with few distinct values.
    ENUM,
    UUID,
    INT,
    LONG,
    TIME,
    NULLABLE_TIME,
    TEXT_ARRAY,
    /// An array of nested rows.
    ROWS
  }

  /// Writes the column of an item as a JSON field.
  public interface Writer<T> {
    void write(T item, JsonGenerator json) throws IOException;
  }

  static <T> Column<T> of(String name, Type type, Function<T, @Nullable Object> value) {
    return new Column<>(
        name, type, List.of(), (item, json) -> write(name, value.apply(item), json));
  }

  private static void write(String name, @Nullable Object value, JsonGenerator json)
      throws IOException {
    switch (value) {
      case null -> json.writeNullField(name);
      case Instant time -> RowJson.time(name, time, json);
      case Number number -> json.writeNumberField(name, number.longValue());
      case Iterable<?> strings -> {
        json.writeArrayFieldStart(name);
        for (Object each : strings) {
          json.writeString(each.toString());
        }
        json.writeEndArray();
      }
      default -> json.writeStringField(name, value.toString());
    }
  }

  static <T, E> Column<T> rows(String name, List<Column<E>> fields, Function<T, Iterable<E>> rows) {
    Writer<T> writer =
        (item, json) -> {
          json.writeArrayFieldStart(name);
          for (E row : rows.apply(item)) {
            json.writeStartObject();
            for (Column<E> field : fields) {
              field.writer().write(row, json);
            }
            json.writeEndObject();
          }
          json.writeEndArray();
        };
    return new Column<>(name, Type.ROWS, List.copyOf(fields), writer);
  }

  /// Returns the columns that follow the named one.
  public static <T> List<Column<T>> after(String name, List<Column<T>> columns) {
    return columns.stream().dropWhile(column -> !column.name().equals(name)).skip(1).toList();
  }

  /// Formats each column and joins the results with commas.
  public static String join(List<? extends Column<?>> columns, Function<Column<?>, String> format) {
    return columns.stream().map(format).collect(Collectors.joining(", "));
  }
}
