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
import java.util.List;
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
    return new UploadForm(directory, "site", false, "");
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

  @Test
  void list_nameThatIsNotUtf8_failsWithThatFile(@TempDir Path folder) throws Exception {
    // Java cannot create such a name.
    ProcessBuilder touch = new ProcessBuilder("sh", "-c", "touch \"$(printf 'caf\\351')\"");
    assertEquals(0, touch.directory(folder.toFile()).start().waitFor());

    IOException failure =
        assertThrows(IOException.class, () -> new UploadForm(folder, "f", false, ""));

    assertTrue(failure.getMessage().matches(".*/caf.: .* not UTF-8.*"), failure::getMessage);
  }

  @Test
  void skipped_hiddenEntries_namesThem(@TempDir Path folder) throws IOException {
    Files.createDirectories(folder.resolve("a/.well-known"));
    Files.createFile(folder.resolve(".env"));

    assertEquals(
        List.of("f/.env", "f/a/.well-known"), new UploadForm(folder, "f", false, "").skipped());
    assertEquals(List.of(), new UploadForm(folder, "f", true, "").skipped());
  }
}
