package dev.pinfold.cli.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.command.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchCommandTest {

  @TempDir Path directory;

  private InDatabase database = new InDatabase(Path.of("."));

  @BeforeEach
  void fill() {
    database = new InDatabase(directory.resolve("db"));
    database.good("put", "fruit", "apple", "{\"sizes\":[3],\"old\":1}");
  }

  private static final String CHANGES =
      """
      # the delivery of Monday
      put fruit pear '{"colour": "green"}'
      put fruit plum '{}' --new

      insert fruit apple 'sizes[-]' 7   # a large one
      set fruit pear name "\\"Conference pear\\""
      rm fruit apple old
      """;

  @Test
  void itIsOneCommit() throws Exception {
    Path file = directory.resolve("changes.txt");
    Files.writeString(file, CHANGES);
    CommandRun run = database.good("batch", file.toString());
    assertEquals("#1\n", run.out());
    assertEquals("5 commands applied in commit 2\n", run.err());
    assertEquals("{\"sizes\":[3,7]}\n", database.good("get", "fruit", "apple").out());
    assertEquals("\"Conference pear\"\n", database.good("get", "fruit", "pear", "name").out());
    assertEquals(5, database.good("changes", "--after", "1").out().lines().count());
  }

  @Test
  void batch_otherEncodingsAndLineEnds_areReadOrRejectedWithTheLine() throws Exception {
    String lines = "put fruit fig '{}'\rput fruit kiwi '{\"from\":\"Köln\"}'\r";
    Path file = Files.writeString(directory.resolve("batch"), lines, StandardCharsets.UTF_16);
    database.good("batch", file.toString());
    Files.writeString(file, lines, StandardCharsets.ISO_8859_1);
    CommandRun run = database.withInput("", "batch", file.toString());
    assertTrue(run.err().contains("not valid UTF-8 on line 2"), run.err());
    assertEquals("\"Köln\"\n", database.good("get", "fruit", "kiwi", "from").out());
  }

  @Test
  void batch_idStartsWithAtSign_isStoredLiterally() throws Exception {
    Path file = Files.writeString(directory.resolve("handle"), "apple");
    for (String id : List.of("@" + file, "@" + directory, "@@pear")) {
      CommandRun run = database.withInput("put fruit '" + id + "' '{}'\n", "batch");
      assertEquals(ExitCode.DONE.number(), run.code(), run.err());
      String stored = database.good("export", "fruit").out();
      assertTrue(stored.contains("\"" + id + "\""), stored);
    }
  }

  @Test
  void programsGetALineForEach() {
    CommandRun run = database.withInput(CHANGES, "batch", "--json");
    assertEquals(5, run.out().lines().count());
    assertEquals("", run.err());
  }

  @Test
  void aLineThatFailsLeavesNothingWritten() {
    CommandRun run =
        database.withInput("put fruit fig '{}'\nrm fruit none\nput fruit date '{}'\n", "batch");
    assertEquals(ExitCode.NOT_FOUND.number(), run.code());
    assertTrue(run.err().startsWith("pinfold: document_not_found: line 2: "), run.err());
    assertTrue(run.err().contains("nothing was written"), run.err());
    assertEquals("1\n", database.good("find", "fruit", "--count").out());
  }

  @Test
  void wrongLinesAreNamed() {
    assertWrong("find fruit", "expected put, set, insert or rm, but found find");
    assertWrong("put fruit", "Missing required parameter: 'ID'");
    assertWrong("put fruit fig", "the value must be given on the line");
    assertWrong("put fruit fig '{}", "unterminated quote");
    assertWrong("rm fruit apple --db x", "--db applies to the whole batch");
  }

  private void assertWrong(String line, String message) {
    CommandRun run = database.withInput("put fruit kiwi '{}'\n" + line + "\n", "batch");
    assertEquals(ExitCode.INVALID.number(), run.code(), line);
    assertTrue(run.err().startsWith("pinfold: invalid_batch: line 2: "), run.err());
    assertTrue(run.err().contains(message), run.err());
  }
}
