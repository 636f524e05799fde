package dev.pinfold.cli.server;

import dev.pinfold.cli.command.SizeText;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.stats.SlotRange;
import dev.pinfold.cql.pins.stats.StatsTable;
import dev.pinfold.cql.session.Cql;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BiConsumer;

/// The partition statistics in the output of `pinfold cql status`.
///
/// @param pins the exact number of pins in the keyspace
/// @param ranges all slot ranges
/// @param hot those that are hot
public record RangeReport(long pins, List<SlotRange> ranges, List<SlotRange> hot) {

  /// The sizes lag by up to a minute of changes.
  private static final long LAG_PINS = 1_000;

  static RangeReport read(Cql cql) {
    List<SlotRange> ranges = new StatsTable(cql).read();
    return new RangeReport(Counts.storedPins(cql), ranges, SlotRange.hot(ranges));
  }

  /// Prints a summary, as pairs of a label and a text.
  void print(BiConsumer<String, String> line) {
    LongSummaryStatistics counts = ranges.stream().mapToLong(SlotRange::pins).summaryStatistics();
    LongSummaryStatistics bytes = ranges.stream().mapToLong(SlotRange::bytes).summaryStatistics();
    line.accept(
        "slot ranges",
        Math.abs(counts.getSum() - pins) > LAG_PINS + pins / 20
            ? String.format(
                "the statistics cover %,d of %,d pins; \"pinfold cql check --repair\" recounts them",
                counts.getSum(), pins)
            : String.format(
                "%d, each with %,d to %,d pins and %s to %s",
                ranges.size(),
                Math.max(0, counts.getMin()),
                counts.getMax(),
                SizeText.of(Math.max(0, bytes.getMin())),
                SizeText.of(Math.max(0, bytes.getMax()))));
    line.accept(
        "operations",
        String.format(
            "%,.0f reads and %,.0f writes per second",
            ranges.stream().mapToDouble(SlotRange::readsPerSecond).sum(),
            ranges.stream().mapToDouble(SlotRange::writesPerSecond).sum()));
    hot.forEach(range -> line.accept("hot", range.describe()));
  }
}
