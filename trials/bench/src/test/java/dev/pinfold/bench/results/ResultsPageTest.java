package dev.pinfold.bench.results;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsPageTest {

  @Test
  void render_recordedResults_equalsThePage() throws IOException {
    assertEquals(
        ResultsPage.render(Path.of("results")),
        Files.readString(Path.of("RESULTS.md")),
        "run ./dev bench-table");
  }

  @Test
  void render_flaggedResult_showsFlagCommandAndCommit(@TempDir Path directory) throws IOException {
    write(directory, "Requests | post | rate", "1234abcd");

    assertEquals(
        "| Requests | 1,000 | 4,140/s | p99 9 ms; `COLD` | `bench-pins post` | 1234abcd |",
        ResultsPage.render(directory).lines().toList().getLast());
  }

  @Test
  void render_rowWithoutResult_throws(@TempDir Path directory) throws IOException {
    write(directory, "Requests | post | latency", "1234abcd");

    assertEquals(
        "no recorded result matches the row: Requests | post | latency",
        assertThrows(IllegalArgumentException.class, () -> ResultsPage.render(directory))
            .getMessage());
  }

  @Test
  void render_uncommittedCode_throws(@TempDir Path directory) throws IOException {
    write(directory, "Requests | post | rate", "1234abcd-dirty");

    assertEquals(
        "the result for \"Requests\" is not from committed code: 1234abcd-dirty",
        assertThrows(IllegalArgumentException.class, () -> ResultsPage.render(directory))
            .getMessage());
  }

  private static void write(Path directory, String row, String commit) throws IOException {
    Files.writeString(directory.resolve("rows.txt"), row);
    Files.writeString(
        directory.resolve("post.jsonl"),
        """
        {"part":"post","work":"rate","pins":1000,"value":4140.2,"unit":"/s",\
        "note":"p99 9 ms; COLD: JIT compilers used 20%% of the CPU; COLD: again",\
        "command":"bench-pins post","commit":"%s"}
        """
            .formatted(commit));
  }
}
