package dev.pinfold.acceptance.ipfscluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/// The shell blocks in one section of a guide, in order.
final class Guide {

  private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)\n *```", Pattern.DOTALL);

  private final Deque<String> blocks = new ArrayDeque<>();

  /// @param page the path of the guide in the repository
  Guide(String page, String heading) throws IOException {
    Path file = Folders.repository().resolve(page);
    String section =
        Files.readString(file).split("\n## " + heading + "\n", -1)[1].split("\n## ", -1)[0];
    BLOCK.matcher(section).results().forEach(block -> blocks.add(block.group(1).strip()));
  }

  /// Returns the next block, which must contain these words.
  String next(String words) {
    String block = blocks.removeFirst();
    assertTrue(block.contains(words), () -> "expected " + words + " in " + block);
    return block;
  }

  /// Fails unless all blocks were used.
  void assertFinished() {
    assertEquals(List.of(), List.copyOf(blocks));
  }
}
