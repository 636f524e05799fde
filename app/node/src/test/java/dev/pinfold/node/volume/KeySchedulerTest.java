package dev.pinfold.node.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySchedulerTest {

  @TempDir Path directory;

  private NodeConfig config() throws IOException {
    Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "1".repeat(64));
    Path file =
        Files.writeString(
            directory.resolve("volumes.yaml"),
            "{root: no-such-pool/p, shards: {main: {key: {file: %s, rotate: {every: 1d}}}}}"
                .formatted(key));
    return NodeConfig.read(
        null,
        Map.of(),
        Map.of(
            "data",
            directory.resolve("data").toString(),
            "volumes.file",
            file.toString(),
            "backup.to",
            directory.resolve("backup").toString(),
            "backup.key-file",
            key.toString()));
  }

  @Test
  void startupWithTheBackupKeyOnAScheduleIsRejected() throws IOException {
    NodeConfig config = config();
    ProblemException refusal =
        assertThrows(ProblemException.class, () -> LocalVolume.mount(config, new Closing()));
    assertTrue(refusal.problem().message().contains("also encrypts backups"), refusal.toString());
  }

  @Test
  void failedRotationRaisesAnAlert() throws Exception {
    KeyScheduler scheduler = new KeyScheduler(Objects.requireNonNull(Volume.of(config())));
    Closing closing = new Closing();
    try {
      scheduler.start(Clock.systemUTC(), closing);
      Poll.every(20, Duration.ofMinutes(1))
          .until("the alert fires", () -> !scheduler.alerts().isEmpty());
      assertEquals("key_rotation", scheduler.alerts().getFirst().name());
    } finally {
      closing.run();
    }
  }
}
