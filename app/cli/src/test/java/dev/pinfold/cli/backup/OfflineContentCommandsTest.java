package dev.pinfold.cli.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads a pack of format 1, which every later version must accept.
class OfflineContentCommandsTest {
  private static final String CID = "bafkreibm6jg3ux5qumhcn2b3flc3tyu6dmlb4xa7u5bf44yegnrjhc4yeq";
  private static final String PACK = "content/3f/3f9a61c07be24d58a1c6e0f4927d8b35";
  private static final String CAR_NAME = PACK + "-000000.car";
  private static final byte[] CAR =
      HexFormat.of()
          .parseHex(
              "3aa265726f6f747381d82a582500015512202cf24dba5fb0a30e26e83b2ac5b9e29e1b"
                  + "161e5c1fa7425e73043362938b98246776657273696f6e0129015512202cf24dba5fb0"
                  + "a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b982468656c6c6f");
  private static final String MANIFEST =
      """
      pinfold-content 1
      pack 3f9a61c07be24d58a1c6e0f4927d8b35
      created 2026-01-01T00:00:00Z
      pin bafkreibm6jg3ux5qumhcn2b3flc3tyu6dmlb4xa7u5bf44yegnrjhc4yeq recursive 42 beb3f089
      checksum f08648b3
      """;

  @TempDir Path backup;
  @TempDir Path output;

  @BeforeEach
  void writePack() throws IOException {
    Files.createDirectories(backup.resolve("content/3f"));
    Files.write(backup.resolve(CAR_NAME), CAR);
    Files.writeString(backup.resolve(PACK + ".manifest"), MANIFEST);
  }

  private CommandRun run(String command, String argument) {
    return CommandRun.of("backup", "content", command, "--from=" + backup, argument);
  }

  @Test
  void ls_withMode_listsTheMatchingRoots() {
    assertEquals(CID, run("ls", "--mode=recursive").out().strip());
    assertEquals("", run("ls", "--mode=direct").out());
    assertTrue(run("ls", "--mode=all").err().contains("recursive or direct"));
  }

  @Test
  void decrypt_intactPack_copiesIt() throws IOException {
    CommandRun run = run("decrypt", output.toString());
    assertEquals(0, run.code(), run::toString);
    assertArrayEquals(CAR, Files.readAllBytes(output.resolve(CAR_NAME)));
    assertEquals(MANIFEST, Files.readString(output.resolve(PACK + ".manifest")));
  }

  @Test
  void decrypt_missingFile_failsAndNamesIt() throws IOException {
    Files.delete(backup.resolve(CAR_NAME));
    CommandRun run = run("decrypt", output.toString());
    assertNotEquals(0, run.code());
    assertTrue(run.err().contains(CAR_NAME), run::toString);
  }
}
