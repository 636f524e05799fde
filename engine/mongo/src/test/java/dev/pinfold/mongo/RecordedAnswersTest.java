package dev.pinfold.mongo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Compares answers with those recorded from MongoDB. [AgainstMongoTest] verifies the recording.
final class RecordedAnswersTest {
  static final int SCENARIOS = 12;

  private static Served served;

  @BeforeAll
  static void start(@TempDir Path directory) {
    served = new Served(directory, Served.HERE);
  }

  @AfterAll
  static void stop() {
    served.close();
  }

  @TestFactory
  Stream<DynamicTest> answersAsMongoDbDid() throws IOException {
    return Transcript.recorded().stream()
        .map(
            recorded ->
                DynamicTest.dynamicTest(
                    recorded.name(),
                    () ->
                        assertIterableEquals(
                            recorded.lines(),
                            recorded.replayed(served.client.getDatabase("cases")).lines(),
                            recorded.name())));
  }

  static String digest(String result) {
    return HexFormat.of().toHexDigits(result.hashCode() % 65_521, 4);
  }

  /// `digests.txt` has a line for each seed, with a digest of MongoDB's result for each command.
  @Test
  void randomCommandsGiveTheResultsThatMongoDbGave() {
    List<String> recorded = Grammar.text("digests.txt").lines().toList();
    int commands = 0;
    int compared = 0;
    for (int seed = 0; seed < SCENARIOS; seed++) {
      Scenario scenario = Scenario.of(seed);
      List<String> results = scenario.results(served.client, "test", false);
      commands += scenario.commands().size();
      String[] digests = recorded.get(seed).split(" ", -1);
      for (int at = 0; at < results.size(); at++) {
        if (results.get(at).equals(Replay.UNSUPPORTED)
            && Scenario.isWrite(scenario.commands().get(at))) {
          break;
        }
        if (!results.get(at).equals(Replay.UNSUPPORTED)) {
          assertEquals(
              digests[at],
              digest(results.get(at)),
              "seed %d differs; AgainstMongoTest shows how: %s"
                  .formatted(seed, Replay.text(scenario.commands().get(at))));
          compared++;
        }
      }
    }
    // An unsupported write also prevents the comparison of the rest of its scenario.
    assertTrue(
        compared > commands * 0.99,
        "only " + compared + " of " + commands + " commands were compared");
  }
}
