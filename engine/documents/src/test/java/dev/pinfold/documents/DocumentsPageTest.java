package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the program in `docs/guides/document-library.md` as a reader would: copied into a file.
class DocumentsPageTest {

  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "document-library.md");

  private static final Pattern PROGRAM_AND_OUTPUT =
      Pattern.compile("```java\n(.*?)```\n.*?```\n(.*?)```\n", Pattern.DOTALL);

  @Test
  @DisplayName("the program compiles as it stands, and prints what the page says")
  void theProgramRuns(@TempDir Path directory) throws IOException, InterruptedException {
    Matcher page = PROGRAM_AND_OUTPUT.matcher(Files.readString(PAGE));
    assertTrue(page.find(), "the page has a program and its output");
    Path source = Files.writeString(directory.resolve("Pins.java"), page.group(1));
    Path errors = directory.resolve("errors");
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                source.toString())
            .directory(directory.toFile())
            .redirectError(errors.toFile())
            .start();
    String output = new String(java.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, java.waitFor(), () -> read(errors));
    assertEquals(page.group(2), output);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
