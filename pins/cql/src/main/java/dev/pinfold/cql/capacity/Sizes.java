package dev.pinfold.cql.capacity;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The measured row sizes of each table: the larger one of Cassandra and ScyllaDB. See
/// `trials/bench/README.md`.
public final class Sizes {

  /// Estimate for small tables, which were not measured.
  private static final Row SMALL = new Row(100, 100);

  /// One measurement per engine, all of the same sample.
  private final List<Properties> measurements;

  private Sizes(List<Properties> measurements) {
    this.measurements = measurements;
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
    List<Properties> measurements = new ArrayList<>();
    for (String name : List.of("sizes.properties", "sizes-scylladb.properties")) {
      try (InputStream in = Objects.requireNonNull(Sizes.class.getResourceAsStream(name))) {
        measurements.addAll(read(new InputStreamReader(in, StandardCharsets.UTF_8)).measurements);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return new Sizes(measurements);
  }

  static Sizes read(Reader in) throws IOException {
    Properties properties = new Properties();
    properties.load(in);
    return new Sizes(List.of(properties));
  }

  /// A row of a table, or of one kind of its rows.
  Row row(String table) {
    return new Row(largestPerRow(table, "data-bytes"), largestPerRow(table, "disk-bytes"));
  }

  private double largestPerRow(String table, String bytes) {
    return measurements.stream()
        .mapToDouble(one -> number(one, table + "." + bytes) / number(one, table + ".rows"))
        .max()
        .orElseThrow();
  }

  /// A row of a small table.
  Row small() {
    return SMALL;
  }

  /// A property of the measured pins.
  public double sampled(String name) {
    return number(measurements.getFirst(), "sample." + name);
  }

  /// The date of the latest measurement.
  public String date() {
    return texts("measured").max(Comparator.naturalOrder()).orElseThrow();
  }

  /// The engines of the measurements.
  public String engine() {
    return texts("engine").collect(Collectors.joining(" and "));
  }

  private static double number(Properties measurement, String name) {
    return Double.parseDouble(Objects.requireNonNull(measurement.getProperty(name), name));
  }

  private Stream<String> texts(String name) {
    return measurements.stream().map(one -> Objects.requireNonNull(one.getProperty(name), name));
  }
}
