package dev.pinfold.http.uploads;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartFileTest {

  @TempDir Path directory;
  private Path path;

  /// Leaves a file with 100 synced bytes and 50 more, as a killed process does.
  @BeforeEach
  void write() throws IOException {
    path = Files.createFile(directory.resolve("part"));
    try (PartFile file = PartFile.open(path)) {
      file.append(UploadFixture.random(100), 100);
      file.sync();
      file.append(UploadFixture.random(50), 50);
    }
  }

  @Test
  void open_unsyncedBytesAreIntact_keepsThem() throws IOException {
    try (PartFile file = PartFile.open(path)) {
      assertEquals(150, file.length());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void open_unsyncedBytesAreDamaged_continuesAfterTheSyncedOnes(boolean truncated)
      throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    bytes[bytes.length - 10]++;
    Files.write(path, Arrays.copyOf(bytes, bytes.length - (truncated ? 20 : 0)));

    try (PartFile file = PartFile.open(path)) {
      assertEquals(100, file.length());
      file.append(new byte[] {7}, 1);
    }

    byte[] expected = Arrays.copyOf(UploadFixture.random(100), 101);
    expected[100] = 7;
    try (InputStream in = PartFile.read(path, PartFile.validLength(path))) {
      assertArrayEquals(expected, in.readAllBytes());
    }
  }
}
