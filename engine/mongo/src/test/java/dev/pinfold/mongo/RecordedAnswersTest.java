package dev.pinfold.mongo;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Compares answers with those recorded from MongoDB. [AgainstMongoTest] verifies the recording.
final class RecordedAnswersTest {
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
}
