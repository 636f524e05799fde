package dev.pinfold.cli.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellWordsTest {

  @Test
  void wordsAreCutAsAShellDoes() {
    assertEquals(List.of("a", "b"), ShellWords.of("  a \t b \r"));
    assertEquals(List.of("{\"x\": 'no'}"), ShellWords.of("'{\"x\": '\\''no'\\''}'"));
    assertEquals(List.of("a \"b\" \\ \\n"), ShellWords.of("\"a \\\"b\\\" \\\\ \\n\""));
    assertEquals(List.of("one word"), ShellWords.of("one\\ word"));
    assertEquals(List.of("", "x"), ShellWords.of("'' x"));
    assertEquals(List.of("a#b"), ShellWords.of("a#b # c"));
    assertEquals(List.of(), ShellWords.of("# a comment"));
  }

  @Test
  void whatIsOpenMustBeClosed() {
    for (String line : List.of("'a", "\"a", "a\\", "\"a\\\"", "\"a\\")) {
      assertThrows(ProblemException.class, () -> ShellWords.of(line), line);
    }
  }
}
