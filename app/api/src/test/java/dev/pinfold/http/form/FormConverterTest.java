package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.form.FormConverter.Dialect;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The files that the forms of different clients contain.
class FormConverterTest {

  private static final String END = "--b c--\r\n";

  private final SplittableRandom random = new SplittableRandom(1);

  private static String part(String disposition, String content) {
    return "--b c\r\nContent-Disposition: form-data; "
        + disposition
        + "\r\n\r\n"
        + content
        + "\r\n";
  }

  /// Returns `name=content` for each file of a body that arrives in reads of random length.
  private List<String> files(Dialect dialect, String body) throws IOException {
    int longest = random.nextBoolean() ? 20 : 400;
    InputStream in =
        new ByteArrayInputStream(body.getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] bytes, int offset, int length) {
            return super.read(bytes, offset, Math.min(length, random.nextInt(1, longest)));
          }
        };
    List<String> files = new ArrayList<>();
    new FormConverter(dialect, null)
        .convert(
            in,
            "multipart/form-data; charset=utf-8; boundary=\"b c\"",
            (name, content, _) -> files.add(name + "=" + new String(content.readAllBytes(), UTF_8)),
            OutputStream.nullOutputStream());
    return files;
  }

  @Test
  void convert_contentThatResemblesTheBoundary_keepsEveryByte() throws IOException {
    List<String> pieces =
        List.of("\r", "\n", "-", "\r\n--b", "\r\n--b cx", "--b c-x", "x\n--b c\n");
    for (int i = 0; i < 3_000; i++) {
      String content =
          random
              .ints(random.nextInt(6), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      assertEquals(
          List.of("a=" + content, "a=" + content),
          files(Dialect.BROWSER, part("filename=a", content).repeat(2) + END));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          BROWSER | filename="C++ a%20b é;.txt"               | C++ a%20b é;.txt
          BROWSER | filename="a%22b"                          | a"b
          BROWSER | filename="a\\"b\\c"                       | a"b\\c
          BROWSER | filename=x; filename*=utf-8''%C3%A9+      | é+
          BROWSER | name="x; filename=y"; FILENAME=z          | z
          BROWSER | name="file?mode=0644"; filename="a%2Fb+c" | a/b c
          ENCODED | filename="a%2Fb+%C3%A9"                   | a/b é
          ENCODED | filename="100%"                           | 100%
          """)
  void convert_fileName_followsTheDialect(Dialect dialect, String disposition, String name)
      throws IOException {
    assertEquals(List.of(name + "=1"), files(dialect, part(disposition, "1") + END));
  }

  @Test
  void convert_textFieldsAndEmptyInputs_areFilesOnlyForKubo() throws IOException {
    String body =
        part("name=comment", "text")
            + part("name=more; filename=\"\"", "")
            + part("name=file", "1")
            + END;
    assertEquals(List.of("=1"), files(Dialect.BROWSER, body));
    assertEquals(List.of("=", "=1"), files(Dialect.ENCODED, body));
    assertEquals(List.of("=text", "=", "=1"), files(Dialect.KUBO, body));
  }

  @Test
  void convert_withPreambleAndBareLineFeeds_findsTheFiles() throws IOException {
    assertEquals(
        List.of("=", "a=1\r"),
        files(
            Dialect.KUBO,
            "preamble\n--b c \n\n--b c\nContent-Disposition: file;\n filename=a\n\n1\r\n--b c--"));
  }

  @Test
  void convert_ofATruncatedBody_fails() {
    String body = part("filename=a", "1").repeat(2) + END.strip();
    for (int length = 0; length < body.length(); length++) {
      String truncated = body.substring(0, length);
      assertEquals(
          "malformed_body",
          assertThrows(ProblemException.class, () -> files(Dialect.BROWSER, truncated))
              .problem()
              .code());
    }
  }
}
