package dev.pinfold.volumes.watch.measure;

import java.util.Map;

/// Application-level I/O on a dataset since it was mounted, as opposed to device I/O.
///
/// @param reads the number of read calls
/// @param bytesRead the bytes read
/// @param writes the number of write calls
/// @param bytesWritten the bytes written
public record DatasetIo(long reads, long bytesRead, long writes, long bytesWritten) {

  static DatasetIo of(String file, Map<String, String> values) {
    return new DatasetIo(
        Kstat.count(file, values, "reads"),
        Kstat.count(file, values, "nread"),
        Kstat.count(file, values, "writes"),
        Kstat.count(file, values, "nwritten"));
  }

  /// What came since; all of it if the dataset was mounted in between.
  public DatasetIo since(DatasetIo earlier) {
    if (reads < earlier.reads || writes < earlier.writes) {
      return this;
    }
    return new DatasetIo(
        reads - earlier.reads,
        bytesRead - earlier.bytesRead,
        writes - earlier.writes,
        bytesWritten - earlier.bytesWritten);
  }
}
