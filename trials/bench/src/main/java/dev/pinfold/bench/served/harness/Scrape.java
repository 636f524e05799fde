package dev.pinfold.bench.served.harness;

import java.util.Map;
import java.util.TreeMap;

/// A response of `GET /metrics`.
public record Scrape(String text) {

  /// The value of a figure.
  ///
  /// @param name with its labels, as it is printed
  /// @throws IllegalStateException if there is no such figure
  public double value(String name) {
    for (String line : text.split("\n", -1)) {
      if (line.startsWith(name + " ")) {
        return Double.parseDouble(line.substring(name.length() + 1).split(" ", 2)[0]);
      }
    }
    throw new IllegalStateException("the server has no metric " + name);
  }

  /// Returns the sum of a metric's samples, or NaN if it has none.
  ///
  /// @param name the name, with labels to select one sample
  public double sum(String name) {
    return text.lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum)
        .orElse(Double.NaN);
  }

  /// Returns a metric's samples by their labels, as they are printed.
  public Map<String, Double> samples(String name) {
    Map<String, Double> samples = new TreeMap<>();
    for (String line : text.lines().filter(each -> each.startsWith(name + "{")).toList()) {
      int end = line.lastIndexOf(' ');
      samples.put(line.substring(name.length(), end), Double.valueOf(line.substring(end + 1)));
    }
    return samples;
  }

  public long pins() {
    return (long) value("ipfscluster_pins");
  }

  long heapBytes() {
    return (long) value("jvm_memory_used_bytes{area=\"heap\"}");
  }
}
