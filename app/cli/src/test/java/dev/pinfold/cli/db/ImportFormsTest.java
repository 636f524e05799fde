package dev.pinfold.cli.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that every input format yields the same documents, and the errors for invalid files.
@Timeout(60)
class ImportFormsTest {

  private static final String ANN = "{\"_id\":\"a\",\"name\":\"Zoë\",\"n\":1}";
  private static final String BOB = "{\"_id\":\"b\",\"name\":\"Bob\",\"n\":2}";

  @TempDir Path directory;

  private InDatabase database = new InDatabase(Path.of("."));

  @BeforeEach
  void name() {
    database = new InDatabase(directory.resolve("db"));
  }

  private String file(String name, byte[] content) throws Exception {
    return Files.write(directory.resolve(name), content).toString();
  }

  private String file(String name, String content) throws Exception {
    return file(name, content.getBytes(StandardCharsets.UTF_8));
  }

  private String all(String collection) {
    return database.good("find", collection, "{}", "--sort", "{\"_id\":1}").out();
  }

  @Test
  void theFormMakesNoDifference() throws Exception {
    List<String> forms =
        List.of(
            ANN + "\n" + BOB,
            "[" + ANN + "," + BOB + "]",
            "[\n  " + ANN.replace(",", ",\n    ") + ",\n  " + BOB + "\n]\n",
            ANN.replace(":", " :\r\n ") + BOB,
            "_id;name;n\na;Zoë;1\nb;Bob;2\n",
            "People\n\n_id,name,n\r\na,Zoë,1\r\nb,Bob,2\r\n");
    for (int i = 0; i < forms.size(); i++) {
      String name = "form" + i;
      database.good("import", name, file(name, forms.get(i)));
      assertEquals(ANN + "\n" + BOB + "\n", all(name), forms.get(i));
    }
    database.good("import", "utf16", file("utf16", ANN.getBytes(StandardCharsets.UTF_16)));
    assertEquals(ANN + "\n", all("utf16"));
    String unmarked = file("unmarked", ANN.getBytes(StandardCharsets.UTF_16LE));
    database.good("import", "unmarked", "--encoding", "UTF-16LE", unmarked);
    assertEquals(ANN + "\n", all("unmarked"));
  }

  @Test
  void anotherEncodingIsAskedForAndTaken() throws Exception {
    Charset windows = Charset.forName("windows-1252");
    for (String text : new String[] {ANN, "_id,name,n\na,Zoë,1"}) {
      String file = file("old", text.getBytes(windows));
      CommandRun run = database.run("import", "old", file);
      assertTrue(run.err().contains("--encoding windows-1252"), run.err());
      database.good("import", "old", file, "--encoding", "windows-1252");
      assertEquals(ANN + "\n", all("old"));
    }
  }

  @Test
  void aDumpOfMongoDbIsTaken() throws Exception {
    String dump =
        "{\"_id\":{\"$oid\":\"60f6d845caa1861dcf1631ae\"},\"at\":{\"$date\":\"2020-01-02T03:04:05Z\"}}";
    database.good("import", "roles", file("roles.json", dump));
    assertEquals(
        "{\"_id\":\"60f6d845caa1861dcf1631ae\",\"at\":\"2020-01-02T03:04:05.000Z\"}\n",
        all("roles"));
  }

  @Test
  void whatIsNoDocumentIsNamedWithItsLine() throws Exception {
    String[][] wrong = {
      {"[1,\n2]", "line 1: a document must be a JSON object"},
      {ANN + "\n5\n", "line 2: a document must be a JSON object"},
      {ANN + "\n{\"a\":NaN}\n", "line 2: not valid JSON: NaN is not a JSON number"},
      {"[" + ANN + ",\n{'a':1}]", "line 2: not valid JSON: names and strings must be in straight"},
      {"{\"a\":1,}", "line 1: not valid JSON: a trailing comma before }"},
      {"{\n\"a\":1\n\"b\":2}", "line 3: not valid JSON: a comma is missing before"},
      {"{\"a\":1 // one\n}", "JSON does not allow comments"},
      {"{\"a\":[1,2", "line 1: the file ends inside this document"},
      {"```json\n" + ANN + "\n```", "line 1: a document must be a JSON object"},
    };
    for (String[] one : wrong) {
      CommandRun run = database.run("import", "docs", file("wrong", one[0]));
      assertTrue(run.err().contains(one[1]), run.err());
      assertTrue(run.err().contains("--skip-bad"), run.err());
      assertTrue(!run.err().contains("REDACTED") && !run.err().contains("Feature"), run.err());
    }
  }

  @Test
  void oneBadDocumentStopsNoOther() throws Exception {
    database.good("import", "docs", file("first", "{\"_id\":\"0\",\"tags\":[1]}"));
    database.good("index", "create", "docs", "tags", "tags");
    StringBuilder many = new StringBuilder("0");
    for (int i = 1; i < 1_500; i++) {
      many.append(',').append(i);
    }
    String documents =
        ANN + "\n{\"_id\":\"c\",\"tags\":[" + many + "]}\n{\"_id\":true}\n{]\n" + BOB + "\n";
    String report = directory.resolve("report").toString();
    database.good("import", "docs", file("mixed", documents), "--skip-bad", report);
    assertEquals("3", database.good("find", "docs", "--count").out().strip());
    List<String> refused = Files.readAllLines(Path.of(report));
    assertEquals(3, refused.size(), refused::toString);
    // What an index refuses is found out last.
    assertTrue(refused.getLast().contains("index_too_many_entries"), refused::toString);
    assertTrue(refused.getLast().contains("\"line\":2"), refused::toString);
  }

  @Test
  void import_rowsAboveTheHeader_areReported() throws Exception {
    String file = file("names.csv", "name\nAnn\nLee, Bob\nZoë\n");
    String errors = database.run("import", "names", file).err();
    assertTrue(errors.contains("not imported: lines [1, 2]"), errors);
  }
}
