package dev.pinfold.files;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.zip.ZipException;

/// Any bytes are read or rejected with a problem, never with an internal error.
class FilesFuzzTest {

  private static final JsonFactory JSON = new JsonFactory();

  private static void expected(ProblemException e) {
    assertFalse(e.problem().kind().isDefect(), e::toString);
  }

  @FuzzTest
  void compressed(byte[] file) throws IOException {
    try (InputStream in =
        new PlainInput(new ByteArrayInputStream(file), StandardCharsets.UTF_8, "test")) {
      in.readNBytes(1 << 20);
    } catch (ZipException | EOFException _) {
      // Commands report both as corrupt compressed data.
    } catch (ProblemException e) {
      expected(e);
    }
  }

  @FuzzTest
  void documents(byte[] file) {
    JsonDocuments documents =
        new JsonDocuments(
            new ByteArrayInputStream(file),
            64,
            new JsonDocuments.Wrapping(Set.of("a"), Set.of("m"), Set.of("o"), "cid"));
    for (int calls = 0; ; calls++) {
      assertTrue(calls <= file.length + 1, "the splitter makes no progress");
      try {
        JsonDocuments.Document document = documents.next();
        if (document == null) {
          return;
        }
        assertTrue(document.bytes().length <= 64);
      } catch (ProblemException e) {
        expected(e);
      }
    }
  }

  @FuzzTest
  void table(byte[] file) throws IOException {
    TableDocuments table = new TableDocuments(new ByteArrayInputStream(file), false, null);
    try {
      for (TableRows.Row row = table.next(); row != null; row = table.next()) {
        try (JsonParser document = JSON.createParser(table.json(row))) {
          document.nextToken();
          document.skipChildren();
        }
      }
    } catch (ProblemException e) {
      expected(e);
    }
  }

  @FuzzTest
  void extendedJson(byte[] document) {
    try {
      ExtendedJson.plain(document);
    } catch (ProblemException e) {
      expected(e);
    }
  }
}
