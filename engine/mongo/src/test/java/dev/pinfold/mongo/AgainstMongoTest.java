package dev.pinfold.mongo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.pinfold.mongo.values.Values;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same commands to a real MongoDB and to Pinfold. Both must fail or give the same
/// result,
/// unless Pinfold rejects a command as not implemented.
@Tag("drivers")
final class AgainstMongoTest {
  private static final int COMMANDS = Integer.getInteger("pinfold.mongo.commands", 15_000);
  private static final long FIRST_SEED = Long.getLong("pinfold.mongo.seed", 0);

  /// The number of differences that are shrunk, which takes some seconds each.
  private static final int SHRUNK = Integer.getInteger("pinfold.mongo.shrunk", 3);

  private static SystemProcess mongo;
  private static MongoClient real;
  private static Served ours;

  private final List<String> differences = new ArrayList<>();
  private int compared;
  private int failed;
  private int unsupported;

  @BeforeAll
  @Timeout(600)
  static void start(@TempDir Path directory) throws IOException {
    mongo =
        Systems.mongo(
            false,
            List.of("--replSet", "one", "--setParameter", "diagnosticDataCollectionEnabled=false"));
    real = MongoClients.create(mongo.url("mongodb", "/?directConnection=true").toString());
    MongoDatabase admin = real.getDatabase("admin");
    admin.runCommand(
        BsonDocument.parse(
            "{replSetInitiate: {_id: 'one', members: [{_id: 0, host: '127.0.0.1:%d'}]}}"
                .formatted(mongo.port())));
    ours = new Served(directory, Served.HERE);
    while (!admin.runCommand(Values.document("hello", 1)).getBoolean("isWritablePrimary")) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    admin.runCommand(BsonDocument.parse("{setDefaultRWConcern: 1, defaultWriteConcern: {w: 1}}"));
  }

  @AfterAll
  static void stop() throws IOException {
    ours.close();
    real.close();
    mongo.close();
  }

  @Test
  void randomCommandsGiveTheSameResults() {
    for (long seed = FIRST_SEED; compared < COMMANDS; seed++) {
      compare(seed);
      if (seed % 50 == 0) {
        System.out.println(compared + " commands up to seed " + seed);
      }
    }
    System.out.printf(
        "%d commands: %d differ, %d fail on both, %d are not implemented%n",
        compared, differences.size(), failed, unsupported);
    assertEquals(0, differences.size(), () -> differences.getFirst());
    assertEquals(List.of(), ours.database.check(false, _ -> {}).findings());
    assertTrue(failed < compared / 4 && unsupported < compared / 100, "too few commands succeed");
  }

  private void compare(long seed) {
    Scenario scenario = Scenario.of(seed);
    List<List<String>> both = results(scenario);
    for (int at = 0; at < scenario.commands().size(); at++) {
      BsonDocument command = scenario.commands().get(at);
      String theirs = both.getFirst().get(at);
      String result = both.getLast().get(at);
      compared++;
      if (result.equals(theirs)) {
        failed += result.startsWith(Replay.FAILS) ? 1 : 0;
        continue;
      }
      if (result.equals(Replay.UNSUPPORTED)) {
        unsupported++;
      } else if (differences.size() < SHRUNK) {
        Scenario small = shrunk(scenario.upTo(at));
        report(seed, Replay.text(command) + "\nshrunk to:\n" + small + "\n" + difference(small));
      } else {
        report(seed, Replay.text(command) + "\n" + difference(theirs, result));
      }
      if (Scenario.isWrite(command)) {
        return;
      }
    }
  }

  /// Returns MongoDB's and Pinfold's results.
  private static List<List<String>> results(Scenario scenario) {
    CompletableFuture<List<String>> theirs =
        CompletableFuture.supplyAsync(() -> scenario.results(real, true));
    List<String> result = scenario.results(ours.client, false);
    return List.of(theirs.join(), result);
  }

  private void report(long seed, String difference) {
    differences.add("seed " + seed + ":\n" + difference);
    System.out.println(differences.getLast());
  }

  /// Shrinks a scenario whose last command differs, without changing which servers reject it.
  private static Scenario shrunk(Scenario scenario) {
    List<Boolean> rejected = rejections(lastResults(scenario));
    return scenario.shrunk(
        smaller -> {
          List<String> results = lastResults(smaller);
          return !results.getFirst().equals(results.getLast())
              && !results.contains(Replay.UNSUPPORTED)
              && rejections(results).equals(rejected);
        });
  }

  private static List<Boolean> rejections(List<String> results) {
    return results.stream().map(result -> result.startsWith(Replay.FAILS)).toList();
  }

  /// Returns MongoDB's and Pinfold's result for the last command.
  private static List<String> lastResults(Scenario scenario) {
    return results(scenario).stream().map(List::getLast).toList();
  }

  private static String difference(Scenario scenario) {
    List<String> results = lastResults(scenario);
    return difference(results.getFirst(), results.getLast());
  }

  private static String difference(String theirs, String result) {
    int line = Math.max(0, Arrays.mismatch(theirs.lines().toArray(), result.lines().toArray()));
    return "  MongoDB: "
        + theirs.lines().skip(line).findFirst().orElse("")
        + "\n  Pinfold: "
        + result.lines().skip(line).findFirst().orElse("");
  }

  /// After a change to `grammar.txt`, copy `target/digests.txt` over `digests.txt`.
  @Test
  void recordedDigestsAreThoseOfMongoDb() throws IOException {
    String digests =
        IntStream.range(0, RecordedAnswersTest.SCENARIOS)
            .mapToObj(seed -> Scenario.of(seed).results(real, true))
            .map(
                results ->
                    results.stream()
                        .map(RecordedAnswersTest::digest)
                        .collect(Collectors.joining(" ", "", "\n")))
            .collect(Collectors.joining());
    Files.writeString(Path.of("target/digests.txt"), digests);
    assertTrue(digests.equals(Grammar.text("digests.txt")), "digests.txt is out of date");
  }

  /// To record a new case, add its commands to `answers.txt` and copy `target/answers.txt` over it.
  @Test
  void recordedAnswersAreThoseOfMongoDb() throws IOException {
    List<Transcript> recorded = Transcript.recorded();
    List<Transcript> replayed =
        recorded.stream().map(each -> each.replayed(real.getDatabase("cases"))).toList();
    Files.writeString(
        Path.of("target/answers.txt"),
        replayed.stream().map(Transcript::toString).collect(Collectors.joining("\n")));
    for (int i = 0; i < recorded.size(); i++) {
      assertEquals(replayed.get(i), recorded.get(i));
    }
  }
}
