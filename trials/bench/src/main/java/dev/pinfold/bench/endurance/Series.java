package dev.pinfold.bench.endurance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// One measurement per minute, which is NaN if the server did not export its metric.
///
/// @param noise for a resource or a backlog, the growth that is too small to be a trend; otherwise
///     0
record Series(String name, double noise, List<Double> values) {

  Series(String name, double noise) {
    this(name, noise, new ArrayList<>());
  }

  double max() {
    return values.stream()
        .mapToDouble(Double::doubleValue)
        .filter(Double::isFinite)
        .max()
        .orElse(0);
  }

  /// Returns the median of the last third of the run, relative to that of the middle third. The
  /// first third is left out, because caches fill and retention periods begin in it.
  double trend() {
    int end = values.size();
    int third = end / 3;
    double last = median(end - third, end);
    double middle = median(end - 2 * third, end - third);
    return Math.abs(last - middle) <= noise ? 1 : last / Math.max(middle, noise);
  }

  private double median(int from, int to) {
    return values.subList(from, to).stream().sorted().toList().get((to - from) / 2);
  }

  /// Writes a table with one row per minute.
  static void writeCsv(List<Series> all, Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(all.stream().map(Series::name).collect(Collectors.joining(",", "Minute,", "")));
    for (int minute = 0; minute < all.getFirst().values().size(); minute++) {
      StringBuilder line = new StringBuilder().append(minute + 1);
      for (Series series : all) {
        line.append(String.format(Locale.ROOT, ",%.2f", series.values().get(minute)));
      }
      lines.add(line.toString());
    }
    Files.write(file, lines);
  }
}
