package dev.pinfold.cli.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Feeds, search and reports as an operator types them.
class FeedCommandsTest {
  private static final String OTHER_CID = "QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH";
  private static final String CID = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";

  @TempDir Path directory;

  private static void assertSays(int code, String words, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    assertTrue((run.out() + run.err()).contains(words), run::toString);
  }

  @Test
  void pinsAreFoundAndReported() throws IOException {
    String lake = directory.resolve("lake").toString();
    Map<String, String> keys =
        Map.of("feeds.lake.to", "parquet", "feeds.lake.url", lake, "search.index", "always");
    assertSays(1, "not written any Parquet files yet", CommandRun.of("report", "--from", lake));
    try (RunningServer server = RunningServer.start(directory.resolve("data"), keys, 1)) {
      assertSays(
          0, CID, server.run("pin", "add", "--no-status", "--name", "=Holiday, \"2024\"", CID));
      assertSays(0, CID, server.run("search", "024", "holi"));
      assertSays(0, "Holiday", server.run("search", CID));
      assertSays(1, "no pin matches", server.run("search", "holi", "--tag", "red"));
      assertSays(0, "the sink matches the store", server.run("feed", "check", "lake"));
      assertSays(0, "the new copy is in use", server.run("feed", "rebuild", "index"));
      assertSays(4, "cannot be rebuilt", server.run("feed", "rebuild", "lake"));
      assertSays(1, "lake", server.run("feed", "status", "pond"));
      assertSays(0, "paused", server.run("feed", "pause", "lake"));
      assertSays(0, "paused", server.run("feed", "ls"));
      // The paused feed misses this pin.
      assertSays(0, OTHER_CID, server.run("pin", "add", "--no-status", OTHER_CID));
      String[] feed = {"--set=feeds.lake.to=parquet", "--set=feeds.lake.url=" + lake};
      for (String report : List.of("usage", "daily")) {
        assertSays(0, "\"pins\":2", server.run("report", report, "--json", feed[0], feed[1]));
      }
      assertSays(0, "\"pins\":1", server.run("report", "--from=lake", "--json", feed[0], feed[1]));
      assertSays(0, OTHER_CID, server.run("pin", "rm", "--no-status", OTHER_CID));
      assertSays(0, "no rebuild is running", server.run("feed", "rebuild", "index", "--cancel"));
      assertSays(0, "paused", server.run("feed", "pause", "index"));
      assertSays(0, "submitted", server.run("feed", "rebuild", "index", "--no-wait"));
      assertSays(0, "the rebuild is cancelled", server.run("feed", "rebuild", "index", "--cancel"));
      assertSays(0, "index", server.run("feed", "resume", "index"));
      assertSays(0, "lake: pause", server.run("events"));
    }
    assertSays(0, "\"pins\":1", CommandRun.of("report", "--from", lake, "--json"));
    Path csv = directory.resolve("names.csv");
    assertSays(
        0,
        "",
        CommandRun.of(
            "report",
            "--from",
            lake,
            "--to",
            csv.toString(),
            "--sql",
            "SELECT name, -1 AS n, expires FROM requests"));
    assertEquals("name,n,expires\r\n\"'=Holiday, \"\"2024\"\"\",-1,\r\n", Files.readString(csv));

    try (RunningServer empty = RunningServer.start(directory.resolve("other"), keys, 0)) {
      assertSays(4, "resume lake --yes", empty.run("feed", "check", "lake"));
      assertSays(1, "held", empty.run("feed", "status", "lake"));
      assertSays(0, "lake", empty.run("feed", "resume", "lake", "--yes"));
      assertSays(0, "the sink matches the store", empty.run("feed", "check", "lake"));
    }
    assertSays(
        0,
        "{\"n\":0}",
        CommandRun.of("report", "--from", lake, "--json", "--sql", "SELECT count(*) n FROM pins"));
  }

  private CommandRun db(String... words) {
    return CommandRun.of(
        Stream.concat(Stream.of("db", "--db", directory.resolve("db").toString()), Stream.of(words))
            .toArray(String[]::new));
  }

  @Test
  void aDroppedCollectionLeavesItsSinkOnlyWithAYes() throws IOException {
    String file =
        Files.writeString(
                directory.resolve("feeds.yaml"),
                "feeds: {books: {to: parquet, url: lake, what: documents/books}}")
            .toString();
    assertSays(0, "", db("put", "books", "old", "{\"n\": 1}"));
    assertSays(0, "1 rows delivered", db("feed", file));
    assertSays(0, "", db("drop", "books"));
    assertSays(0, "", db("put", "books", "new", "{\"n\": 2}"));
    assertSays(4, "--yes", db("feed", file));
    assertSays(0, "2 rows delivered", db("feed", file, "--yes"));
  }
}
