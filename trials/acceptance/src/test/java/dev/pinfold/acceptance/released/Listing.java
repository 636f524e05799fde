package dev.pinfold.acceptance.released;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Lists the commands, HTTP routes, metrics and configuration keys of the Pinfold version on the
/// class path, one item per line.
///
/// Each line is an independent guarantee, so additions change no existing line. A line with `needs`
/// is a requirement on users; adding one can break them, see [Comparison].
final class Listing {

  private Listing() {}

  /// Prints the list.
  public static void main(String[] arguments) throws Exception {
    System.out.write((String.join("\n", all()) + "\n").getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }

  static SortedSet<String> all() throws Exception {
    SortedSet<String> items = new TreeSet<>();
    items.addAll(CommandItems.list());
    items.addAll(ConfigItems.list(Program.run("doctor", "--print-config")));
    Path data = Files.createTempDirectory("pinfold-listing");
    try {
      try (Served server = Served.start(data, "--instant-peers", "1")) {
        for (String api : new String[] {"cluster", "pinning", "admin"}) {
          items.addAll(HttpItems.list(server, api));
        }
        items.addAll(MetricItems.list(server));
      }
    } finally {
      delete(data);
    }
    return items;
  }

  private static void delete(Path directory) throws Exception {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
