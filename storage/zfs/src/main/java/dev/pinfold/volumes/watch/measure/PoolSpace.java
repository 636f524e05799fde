package dev.pinfold.volumes.watch.measure;

import java.util.List;
import java.util.OptionalDouble;

/// The space usage of a pool.
///
/// @param size the total size of its devices in bytes
/// @param allocated the allocated bytes on those devices
/// @param used the bytes used according to the root dataset, excluding parity and similar overhead
/// @param available the bytes still available to datasets. A pool can be full long before its
///     devices are, because ZFS reserves some space: half, in a small pool.
/// @param fragmentation the free-space fragmentation from 0 to 1; empty if not reported
/// @param dedupRatio the deduplication ratio; 1 if no block is shared
public record PoolSpace(
    long size,
    long allocated,
    long used,
    long available,
    OptionalDouble fragmentation,
    double dedupRatio) {

  private static final int FIELDS = 4;
  private static final double PERCENT = 100;

  /// Reads what `zpool list -Hp -o size,alloc,frag,dedupratio` prints.
  static PoolSpace parse(String command, List<String> lines, long used, long available) {
    String[] fields = lines.size() == 1 ? lines.getFirst().split("\t", -1) : new String[0];
    if (fields.length != FIELDS) {
      throw Output.unknown(command, String.join("\n", lines));
    }
    return new PoolSpace(
        Output.number(command, fields[0]),
        Output.number(command, fields[1]),
        used,
        available,
        fields[2].equals("-")
            ? OptionalDouble.empty()
            : OptionalDouble.of(Output.decimal(command, fields[2].replace("%", "")) / PERCENT),
        Output.decimal(command, fields[3]));
  }

  /// The part of what datasets could have that they can still take.
  public double availableRatio() {
    return used + available == 0 ? 0 : (double) available / (used + available);
  }
}
