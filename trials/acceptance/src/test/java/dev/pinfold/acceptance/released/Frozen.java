package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// An unpacked fixture of [Freezer].
record Frozen(String release, Path directory) {

  private static final JsonMapper JSON = new JsonMapper();

  static Frozen unpack(String release, String kind, Path directory) throws IOException {
    return new Frozen(release, Zips.unpack(release + "-" + kind + ".zip", directory));
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  List<String> lines(String name) throws IOException {
    return Files.readAllLines(file(name));
  }

  /// Starts a server whose peers soon count as down, as they did for the release.
  Served serve(String data, List<String> options) throws Exception {
    Served server =
        Served.start(
            file(data),
            Stream.concat(options.stream(), Stream.of("--set=heartbeat=1s"))
                .toArray(String[]::new));
    server.awaitReady();
    return server;
  }

  /// Asserts that a server responds as the release did.
  void assertServed(Served server) throws Exception {
    Map<String, String> tokens = new TreeMap<>();
    JSON.readTree(file("tokens.json").toFile())
        .forEachEntry((owner, token) -> tokens.put(owner, token.asText()));
    SortedMap<String, JsonNode> today =
        ServerAnswers.of(server, tokens, Set.copyOf(lines("cids.txt")));
    assertEquals("", String.join("\n", differences(lines("answers.txt"), today)), release);
  }

  private List<String> differences(List<String> released, SortedMap<String, JsonNode> today)
      throws IOException {
    if (!release.equals("e2df7b64")) {
      return Answers.exactDifferences(released, today);
    }
    // That release reported a pin as `pinned` although its holders were down, and omitted the
    // running
    // attempt from `attempt_count`. The stored states and attempts of the placements are compared.
    return Answers.differences(
        released.stream().map(line -> line.replaceAll(",\"attempt_count\":\\d+", "")).toList(),
        today);
  }
}
