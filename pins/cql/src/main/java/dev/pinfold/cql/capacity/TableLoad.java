package dev.pinfold.cql.capacity;

/// The estimated contents of a table, without replication.
///
/// @param table the table name, with the row kind if it has several
/// @param rows the number of rows
/// @param partitions the number of partitions
/// @param meanRows the mean rows per partition
/// @param worstRows the rows in the largest partition
/// @param dataBytes the uncompressed size of a row
/// @param diskBytes the size on disk of one replica of all rows
/// @param worstBytes the uncompressed size of the largest partition
/// @param bound a description of what limits the partition size
public record TableLoad(
    String table,
    double rows,
    double partitions,
    double meanRows,
    double worstRows,
    double dataBytes,
    double diskBytes,
    double worstBytes,
    String bound) {

  /// A table with rows of one kind.
  static TableLoad of(
      String table, double rows, double partitions, double worstRows, Sizes.Row row, String bound) {
    double filled = Math.max(1, Math.min(partitions, rows));
    double worst = Math.max(Math.min(worstRows, rows), rows / filled);
    return new TableLoad(
        table,
        rows,
        filled,
        rows / filled,
        worst,
        row.data(),
        rows * row.disk(),
        worst * row.data(),
        bound);
  }

  /// Mean bytes of a partition, before compression.
  public double meanBytes() {
    return meanRows * dataBytes;
  }
}
