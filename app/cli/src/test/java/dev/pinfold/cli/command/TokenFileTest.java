package dev.pinfold.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {

  @TempDir Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("token"), text);
  }

  @Test
  void theWhiteSpaceAroundATokenIsNoneOfIt() throws IOException {
    assertEquals("pf_abc", TokenFile.read(file("  pf_abc\r\n")));
    assertEquals("bob:pass word", TokenFile.line(file("bob:pass word\n")));
    assertNull(TokenFile.read(null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void read_fileWithAByteOrderMark_returnsOnlyTheSecret(Charset charset) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFFbob:secret\r\n", charset);
    assertEquals("bob:secret", TokenFile.read(file));
    assertEquals("bob:secret", TokenFile.line(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "secret\nsecond", "sec ret", "s\0e\0cret"})
  void whatIsNoTokenIsRefusedWithoutBeingShown(String text) throws IOException {
    Path file = file(text);
    ProblemException refused = assertThrows(ProblemException.class, () -> TokenFile.read(file));
    assertEquals("invalid_token_file", refused.problem().code());
    assertFalse(refused.toString().contains("secret"), refused.toString());
  }
}
