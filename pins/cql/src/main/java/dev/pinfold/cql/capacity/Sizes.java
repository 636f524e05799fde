package dev.pinfold.cql.capacity;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Properties;

/// The measured row sizes of each table. See `trials/bench/README.md`.
public final class Sizes {

  /// Estimate for small tables, which were not measured.
  private static final Row SMALL = new Row(100, 100);

  private final Properties properties;

  private Sizes(Properties properties) {
    this.properties = properties;
  }

  /// A row, with its share of its partition.
  ///
  /// @param data before compression, as engines report it
  /// @param disk after compression, with indexes and filters
  public record Row(double data, double disk) {

    /// A larger row, with the same compression.
    Row with(double bytes) {
      double more = Math.max(data + bytes, 1);
      return new Row(more, disk * more / data);
    }
  }

  /// The measurements that come with the program.
  public static Sizes measured() {
    try (InputStream in =
        Objects.requireNonNull(Sizes.class.getResourceAsStream("sizes.properties"))) {
      return read(new InputStreamReader(in, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Sizes read(Reader in) throws IOException {
    Properties properties = new Properties();
    properties.load(in);
    return new Sizes(properties);
  }

  /// A row of a table, or of one kind of its rows.
  Row row(String table) {
    double rows = number(table + ".rows");
    return new Row(number(table + ".data-bytes") / rows, number(table + ".disk-bytes") / rows);
  }

  /// A row of a small table.
  Row small() {
    return SMALL;
  }

  /// A property of the measured pins.
  public double sampled(String name) {
    return number("sample." + name);
  }

  /// The date of the measurement.
  public String date() {
    return text("measured");
  }

  /// The engine of the measurement.
  public String engine() {
    return text("engine");
  }

  private double number(String name) {
    return Double.parseDouble(text(name));
  }

  private String text(String name) {
    return Objects.requireNonNull(properties.getProperty(name), name);
  }
}
