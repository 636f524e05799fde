package dev.pinfold.http.form;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The disk budget of uploads, and the files that they leave.
class SpoolTest {

  @TempDir Path directory;

  private static void assertFails(String code, Executable action) {
    assertEquals(code, assertThrows(ProblemException.class, action).problem().code());
  }

  @Test
  void write_byAnOwnerAtItsShare_failsAndLeavesSpaceForOthers() throws IOException {
    Spool spool = new Spool(directory, 4 << 20);
    byte[] content = new byte[700_000];
    new SplittableRandom(1).nextBytes(content);
    try (SpoolFile first = spool.newFile(1);
        SpoolFile second = spool.newFile(1);
        SpoolFile other = spool.newFile(2)) {
      first.write(new byte[3 << 20]);
      assertFails("spool_full", () -> second.write(content));
      other.write(content);
      assertArrayEquals(content, other.read().readAllBytes());
      try (Stream<Path> named = Files.list(directory)) {
        assertEquals(List.of(), named.toList(), "files that a crash would leave");
      }
    }
    assertEquals(0, spool.usedBytes());
  }

  @Test
  void check_ofAnUploadThatWouldFillTheDisk_fails() {
    assertFails(
        "spool_full", () -> new Spool(directory, 0).check(1, directory.toFile().getUsableSpace()));
  }

  @Test
  void write_whenTheDiskFails_releasesItsSpace() throws IOException {
    Spool spool = new Spool(Files.createFile(directory.resolve("file")), 0);
    try (SpoolFile file = spool.newFile(1)) {
      assertFails("storage_failed", () -> file.write(new byte[100_000]));
    }
    assertEquals(0, spool.usedBytes());
  }
}
