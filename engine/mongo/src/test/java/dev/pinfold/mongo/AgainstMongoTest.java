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
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
/// result, unless Pinfold rejects a command as not implemented.
@Tag("drivers")
final class AgainstMongoTest {
  private static final int COMMANDS = Integer.getInteger("pinfold.mongo.commands", 15_000);
  private static final long FIRST_SEED = Long.getLong("pinfold.mongo.seed", 0);

  /// The number of differences that are shrunk, which takes some seconds each.
  private static final int SHRUNK = Integer.getInteger("pinfold.mongo.shrunk", 3);

  /// The number of scenarios that run at the same time, each in its own database.
  private static final int THREADS = 3;

  private static SystemProcess mongo;
  private static MongoClient real;
  private static Served ours;

  private final List<String> differences = new CopyOnWriteArrayList<>();
  private final AtomicLong nextSeed = new AtomicLong(FIRST_SEED);
  private final AtomicInteger compared = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicInteger unsupported = new AtomicInteger();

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
  void randomCommandsGiveTheSameResults() throws InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (Future<?> thread :
          threads.invokeAll(
              Collections.nCopies(THREADS, Executors.callable(this::compareScenarios)))) {
        thread.get();
      }
    }
    System.out.printf(
        "%d commands: %d differ, %d fail on both, %d are not implemented%n",
        compared.get(), differences.size(), failed.get(), unsupported.get());
    assertEquals(0, differences.size(), () -> differences.getFirst());
    assertEquals(List.of(), ours.database.check(false, _ -> {}).findings());
    assertTrue(
        failed.get() < compared.get() / 4 && unsupported.get() < compared.get() / 100,
        "too few commands succeed");
  }

  private void compareScenarios() {
    while (compared.get() < COMMANDS) {
      long seed = nextSeed.getAndIncrement();
      compare(seed);
      if (seed % 25 == 0) {
        System.out.println(compared + " commands up to seed " + seed);
      }
    }
  }

  private void compare(long seed) {
    Scenario scenario = Scenario.of(seed);
    List<List<String>> both = results(scenario);
    for (int at = 0; at < scenario.commands().size(); at++) {
      BsonDocument command = scenario.commands().get(at);
      String theirs = both.getFirst().get(at);
      String result = both.getLast().get(at);
      compared.incrementAndGet();
      if (result.equals(theirs)) {
        failed.addAndGet(result.startsWith(Replay.FAILS) ? 1 : 0);
        continue;
      }
      if (result.equals(Replay.UNSUPPORTED)) {
        unsupported.incrementAndGet();
      } else if (differences.size() < SHRUNK) {
        Scenario small = shrunk(scenario.upTo(at));
        report(
            seed,
            Replay.text(command)
                + "\n"
                + difference(theirs, result)
                + "\nshrunk to:\n"
                + small
                + "\n"
                + difference(small));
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
    String database = "test" + Thread.currentThread().threadId();
    CompletableFuture<List<String>> theirs =
        CompletableFuture.supplyAsync(
            () -> scenario.results(real, database, true), Thread::startVirtualThread);
    List<String> result = scenario.results(ours.client, database, false);
    return List.of(theirs.join(), result);
  }

  private void report(long seed, String difference) {
    String report = "seed " + seed + ":\n" + difference;
    differences.add(report);
    System.out.println(report);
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
            .mapToObj(seed -> Scenario.of(seed).results(real, "test", true))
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
