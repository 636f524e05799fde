package dev.pinfold.acceptance.released;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The metrics of a server that has had some work: names, types and labels.
final class MetricItems {

  private static final String CID = "bafkreie5qrjvaw64n4tjm6hbnm7fnqvcssfed4whsjqxzslbd3jwhsk3mm";
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
  private static final Pattern SAMPLE = Pattern.compile("([^\\s{#]+)(?:\\{(.*)})? \\S+");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

  private MetricItems() {}

  static SortedSet<String> list(Served server) throws Exception {
    server.ask("cluster", "POST", "/pins/" + CID, "");
    server.await(() -> server.get("cluster", "/pins/" + CID).contains("\"status\":\"pinned\""));
    // This metric appears after the first garbage collection, which the scrapes cause.
    server.await(() -> server.get("admin", "/metrics").contains("jvm_memory_pool_allocated_bytes"));
    return list(server.get("admin", "/metrics"));
  }

  private static SortedSet<String> list(String text) {
    SortedSet<String> items = new TreeSet<>();
    Set<String> histograms = new HashSet<>();
    for (String line : text.lines().toList()) {
      Matcher type = TYPE.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (type.matches()) {
        items.add("metric " + type.group(1));
        if (!type.group(2).equals("untyped")) {
          items.add("metric " + type.group(1) + " is a " + type.group(2));
        }
        if (Set.of("histogram", "summary").contains(type.group(2))) {
          histograms.add(type.group(1));
        }
      } else if (sample.matches() && sample.group(2) != null) {
        String whole = sample.group(1).replaceAll("_(bucket|count|sum)$", "");
        String name = histograms.contains(whole) ? whole : sample.group(1);
        Matcher label = LABEL.matcher(sample.group(2));
        while (label.find()) {
          items.add("metric " + name + " has the label " + label.group(1));
        }
      }
    }
    return items;
  }
}
