package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.released.ReplayScript.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replays documented commands and requests against the last release and this build. Apart from
/// added fields, each difference must be in the changelog.
@Tag("daemons")
class ReplayTest {
  private static final Path SCRIPT =
      Path.of("src/test/resources/dev/pinfold/acceptance/released/replay.txt");

  @Test
  void script_releaseAndThisBuild_differOnlyAsTheChangelogSays(
      @TempDir Path before, @TempDir Path after) throws Exception {
    ReplayScript script = ReplayScript.parse(Files.readAllLines(SCRIPT));
    String changelog = Files.readString(Folders.repository().resolve("CHANGELOG.md"));
    String unreleased = changelog.substring(0, changelog.indexOf("\n## 1.0.0"));

    List<Map<String, String>> released = Replay.run(script, ReleasedBuild.R_9653F685, before);
    List<Map<String, String>> current = Replay.run(script, null, after);

    List<String> problems = new ArrayList<>();
    for (int i = 0; i < released.size(); i++) {
      Step step = script.steps().get(i);
      System.out.println(step.line() + "\n  " + released.get(i) + "\n  " + current.get(i));
      compare(step, released.get(i), current.get(i), unreleased)
          .forEach(problem -> problems.add(step.line() + ": " + problem));
    }
    assertEquals("", String.join("\n", problems));
  }

  private static List<String> compare(
      Step step, Map<String, String> released, Map<String, String> current, String changelog) {
    List<String> problems = new ArrayList<>();
    Set<String> different = new TreeSet<>(released.keySet());
    different.removeIf(pointer -> released.get(pointer).equals(current.get(pointer)));
    step.changed()
        .forEach((changed, words) -> {
          if (!different.removeIf(pointer -> (pointer + "/").startsWith(changed + "/"))) {
            problems.add(changed + " has not changed");
          }
          if (!changelog.contains(words)) {
            problems.add("the changelog lacks: " + words);
          }
        });
    different.forEach(pointer ->
        problems.add(
            pointer + " was " + released.get(pointer) + ", and is " + current.get(pointer)));
    return problems;
  }
}
