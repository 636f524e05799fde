package dev.pinfold.cli.client.pins;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UploadFormTest {

  @TempDir Path directory;

  private UploadForm form() throws IOException {
    Files.writeString(directory.resolve("a"), "first");
    Files.writeString(directory.resolve("b"), "");
    Files.writeString(directory.resolve("c"), "last");
    return new UploadForm(directory, "site", false);
  }

  @Test
  void readFrom_everyOffset_returnsTheRestOfTheBody() throws IOException {
    UploadForm form = form();
    byte[] whole;
    try (InputStream in = form.read()) {
      whole = in.readAllBytes();
    }
    assertEquals(form.length(), whole.length);
    for (int offset = 0; offset <= whole.length; offset++) {
      try (InputStream in = form.readFrom(offset)) {
        assertArrayEquals(Arrays.copyOfRange(whole, offset, whole.length), in.readAllBytes());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "LAST", "last, and more"})
  void readFrom_fileChanges_failsBeforeTheFinalBoundary(String changed) throws IOException {
    UploadForm form = form();
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    try (InputStream in = form.readFrom(0)) {
      Files.setLastModifiedTime(
          Files.writeString(directory.resolve("c"), changed), FileTime.fromMillis(0));
      assertThrows(FileSystemException.class, () -> in.transferTo(sent));
    }
    assertTrue(sent.size() < form.length());
    assertThrows(FileSystemException.class, () -> form.readFrom(form.length() - 1));
  }
}
