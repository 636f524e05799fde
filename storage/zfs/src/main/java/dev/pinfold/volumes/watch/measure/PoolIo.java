package dev.pinfold.volumes.watch.measure;

import java.util.List;
import java.util.OptionalLong;

/// A pool's device I/O, averaged over one or more seconds, as reported by `zpool iostat -Hpy -l`.
///
/// @param reads read operations per second
/// @param writes write operations per second
/// @param bytesRead bytes read per second
/// @param bytesWritten bytes written per second
/// @param readNanos the mean read latency including queue time; empty without reads
/// @param writeNanos the mean write latency
public record PoolIo(
    long reads,
    long writes,
    long bytesRead,
    long bytesWritten,
    OptionalLong readNanos,
    OptionalLong writeNanos) {

  private static final int FIELDS_MIN = 15;

  /// Reads the one line that the tool prints.
  static PoolIo parse(String command, List<String> lines) {
    String[] fields = lines.size() == 1 ? lines.getFirst().split("\t", -1) : new String[0];
    if (fields.length < FIELDS_MIN) {
      throw Output.unknown(command, String.join("\n", lines));
    }
    return new PoolIo(
        Output.number(command, fields[3]),
        Output.number(command, fields[4]),
        Output.number(command, fields[5]),
        Output.number(command, fields[6]),
        nanos(command, fields[7]),
        nanos(command, fields[8]));
  }

  private static OptionalLong nanos(String command, String text) {
    return text.equals("-") ? OptionalLong.empty() : OptionalLong.of(Output.number(command, text));
  }
}
