package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.analytics.Report;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.model.PinSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a Parquet feed in a process with a 256 MB heap, which also limits DuckDB to 256 MB.
@Tag("feeds")
final class SmallHeapTest {
  private static final int OWNERS = 2_000;
  private static final int LARGE_PINS = 6_000;

  @Test
  void carriesMoreRequestsThanFitInMemory(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Scenario.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
    LocalDate day = LocalDate.parse("2026-04-01");
    try (Report report = Report.over(files(directory), day, day)) {
      report.ask("SELECT sum(pins)::INT AS pins FROM daily");
      List<String> rows = new ArrayList<>();
      report.rows(rows::add);
      assertEquals(List.of("{\"pins\":" + (OWNERS + LARGE_PINS) + "}"), rows);
    }
  }

  private static ParquetFiles files(Path directory) {
    return new ParquetFiles(new DirectoryTarget(directory.resolve("lake")), "pins");
  }

  static final class Scenario extends WithPins {
    void main(String[] arguments) throws IOException {
      openStore(Path.of(arguments[0]));
      try {
        run();
      } finally {
        closeStore();
      }
    }

    private void run() throws IOException {
      for (int owner = 1; owner < OWNERS; owner += 50) {
        pins.crowd(0, owner, owner + 49);
      }
      byte[] noise = new byte[48_000];
      for (int number = 1; number <= LARGE_PINS; number++) {
        pins.random.nextBytes(noise);
        String text = Base64.getEncoder().encodeToString(noise);
        pins.want(number, 1, new PinSpec.Builder().metadata(Map.of("noise", text)));
      }
      heartbeat = Duration.ofMinutes(10);
      InstantSource time = () -> pins.now;
      Feed feed =
          feed(
              pins.source,
              new ParquetSink(
                  files(directory),
                  Row.Kind.PINS,
                  directory.resolve("scratch"),
                  time.withZone(ZoneOffset.UTC)));
      carry(feed);
      // The next month starts with a check and with an opening, which contains all rows.
      pins.now = pins.now.plus(Duration.ofDays(31));
      assertEquals(0, carry(feed).differences());
    }
  }
}
