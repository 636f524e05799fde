package dev.pinfold.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  private static final String TEXT = "name: Zoë \uD83D\uDCCC\r\n".repeat(5_000);

  @TempDir Path directory;

  private Path file(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("file"), bytes);
  }

  private void assertRejected(String cause, byte[] bytes) throws IOException {
    Path file = file(bytes);
    assertEquals(
        file + " " + cause,
        assertThrows(TextFile.InvalidTextException.class, () -> TextFile.read(file)).getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void read_byteOrderMark_selectsTheEncoding(Charset charset) throws IOException {
    assertEquals(TEXT, TextFile.read(file(("\uFEFF" + TEXT).getBytes(charset))));
    assertEquals("", TextFile.read(file("\uFEFF".getBytes(charset))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "ab", "abc", "abcd", "abcde"})
  void read_shortFile_returnsEveryCharacter(String text) throws IOException {
    assertEquals(text, TextFile.read(file(text.getBytes(ISO_8859_1))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void read_wideEncodingWithoutAMark_namesTheCause(Charset charset) throws IOException {
    assertRejected(
        "is binary, or UTF-16 or UTF-32 without a byte order mark; save it as UTF-8",
        TEXT.getBytes(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void read_legacyEncoding_namesTheLine(String lineEnd) throws IOException {
    assertRejected(
        "is not valid UTF-8 on line 2; save it as UTF-8",
        ("first" + lineEnd + "é!").getBytes(ISO_8859_1));
  }

  @Test
  void read_truncatedUtf16_isRejected() throws IOException {
    byte[] bytes = ("\uFEFF" + TEXT).getBytes(UTF_16LE);
    assertRejected(
        "is not valid UTF-16LE; save it as UTF-8", Arrays.copyOf(bytes, bytes.length - 1));
  }

  @Test
  void read_aboveTheLimit_isRejected() throws IOException {
    assertRejected("is larger than " + SizeText.print(1 << 20), new byte[(1 << 20) + 1]);
  }
}
