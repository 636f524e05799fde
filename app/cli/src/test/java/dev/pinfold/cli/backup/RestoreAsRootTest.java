package dev.pinfold.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("packages")
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class RestoreAsRootTest {
  private static final int SERVICE = 54_321;

  @TempDir Path directory;

  @Test
  void restore_lostDataDirectoryOfAService_requiresItsOwner() throws IOException {
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), "data: data\nbackup.to: b\n");
    Files.setAttribute(file, "unix:gid", SERVICE);
    Path data = directory.resolve("data");
    String advice = "install -d -m 700 -o USER " + data;

    CommandRun refused = CommandRun.of("restore", "--config", file.toString());
    assertEquals(2, refused.code());
    assertTrue(refused.err().contains(advice), refused.err());
    assertFalse(Files.exists(data));
    String doctor = CommandRun.of("doctor", "--config", file.toString()).out();
    assertTrue(doctor.contains("only root can write " + data), doctor);

    Files.setAttribute(Files.createDirectory(data), "unix:uid", SERVICE);
    String accepted = CommandRun.of("restore", "--config", file.toString()).err();
    assertTrue(accepted.contains("backup_missing"), accepted);
  }
}
