package dev.pinfold.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LineFileTest {

  @TempDir Path directory;

  @Test
  void hasEveryLineWhenItIsClosed() throws IOException {
    Path file = directory.resolve("new/access.log");
    List<String> written = IntStream.range(0, 1_000).mapToObj(i -> "line " + i).toList();
    try (LineFile lines = LineFile.open(file)) {
      written.forEach(lines::write);
    }
    assertEquals(written, Files.readAllLines(file));
    assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
  }

  @Test
  void keepsABoundedNumberOfFiles() throws IOException {
    Path file = directory.resolve("access.log");
    try (LineFile lines = LineFile.open(file, 10)) {
      for (int i = 0; i < 9; i++) {
        lines.append(List.of("line " + i));
      }
    }
    List<String> kept = new ArrayList<>();
    for (String name : List.of("access.log", "access.log.1", "access.log.4")) {
      kept.addAll(Files.readAllLines(directory.resolve(name)));
    }
    assertEquals(List.of("line 8", "line 7", "line 4"), kept);
    try (var files = Files.list(directory)) {
      assertEquals(5, files.count());
    }
  }

  @Test
  void goesOnInANewFileWhenAnotherProgramRenamesIt() throws IOException {
    Path file = directory.resolve("access.log");
    try (LineFile lines = LineFile.open(file)) {
      lines.append(List.of("one"));
      Files.move(file, directory.resolve("kept"));
      lines.append(List.of("two"));
    }
    assertEquals(List.of("one"), Files.readAllLines(directory.resolve("kept")));
    assertEquals(List.of("two"), Files.readAllLines(file));
  }

  @Test
  void logsAFailureOnceAndCountsWhatWasLost() throws IOException {
    Path blocked = Files.writeString(directory.resolve("blocked"), "");
    Path file = blocked.resolve("access.log");
    Logger log = (Logger) LoggerFactory.getLogger(LineFile.class);
    ListAppender<ILoggingEvent> told = new ListAppender<>();
    told.start();
    log.addAppender(told);
    try (LineFile lines = LineFile.open(file)) {
      lines.append(List.of("one", "two"));
      lines.append(List.of("three"));
      assertEquals(1, told.list.size(), told.list::toString);
      assertTrue(told.list.getFirst().getKeyValuePairs().toString().contains(file.toString()));
      Files.delete(blocked);
      lines.append(List.of("four"));
    } finally {
      log.detachAppender(told);
    }
    assertEquals(List.of("# 3 lines were lost", "four"), Files.readAllLines(file));
  }
}
