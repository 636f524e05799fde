package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Scale;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pinfold load` is killed again and again, each time later, until it comes to its end.
@Tag("kills")
@Tag("soak")
class KilledLoadTest {

  private static final int PINS = 30_000;

  @TempDir Path directory;

  private static String line(int n) {
    return "{\"cid\": \"%s\", \"name\": \"pin %d\", \"allocations\": [\"a\", \"b\"]}\n"
        .formatted(Cids.of("pin " + n), n);
  }

  @Test
  void theStoreIsThereWholeOrNotAtAll() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("state.json"),
            IntStream.range(0, PINS).mapToObj(KilledLoadTest::line).collect(Collectors.joining()));
    Path data = directory.resolve("data");
    Path store = data.resolve("pins");
    List<String> words = List.of("load", file.toString(), "--data", data.toString());
    int resumed = 0;
    for (Duration time = Duration.ZERO;
        !Files.exists(store);
        time = time.plusMillis(100 + time.toMillis() / Scale.of(2, 10))) {
      Process process = PinfoldCommand.of(words).redirectErrorStream(true).start();
      try (BufferedReader said = process.inputReader()) {
        // It has read the file, or need not.
        String first = String.valueOf(said.readLine());
        assertTrue(
            first.contains("30,000 pins imported")
                || first.contains("resuming an interrupted load"),
            first);
        resumed += first.contains("resuming an interrupted load") ? 1 : 0;
        if (process.waitFor(time)) {
          assertEquals(0, process.exitValue(), () -> said.lines().toList().toString());
        }
        process.destroyForcibly().waitFor();
      }
    }
    assertTrue(resumed > 0, "some try has gone on with what another had left");
    PinfoldCommand.run("db", "check", "--db", store.toString()).orFail();
    try (ServerProcess server = ServerProcess.start("killed-load", data)) {
      assertEquals(PINS, server.cluster().get("/allocations").body().lines().count());
      assertEquals(200, server.cluster().get("/allocations/" + Cids.of("pin 29999")).status());
    }
  }
}
