package dev.pinfold.documents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A loaded database against one that transactions have made of the same documents.
class LoaderTest {

  private static final int LINES = 3_000;
  private static final int IDS = 2_000;

  @TempDir java.nio.file.Path directory;

  /// Ends a try.
  private static final class BrokenOff extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private java.nio.file.Path target() {
    return directory.resolve("loaded");
  }

  private Loader open(String source) {
    return Loader.open(target(), DatabaseOptions.DEFAULT, source);
  }

  /// Some begin with others, and go on with a zero.
  private static String id(int line) {
    return "d" + line % IDS / 2 + (line % 2 == 0 ? "" : "\0");
  }

  /// Later lines have further paths; some documents take several records.
  private static DocumentBody body(int line) {
    return out -> {
      out.beginObject().name("line").integer(line).name("from" + line / 500).bool(true);
      out.name("tags").beginArray();
      for (int i = 0; i < (line % 499 == 0 ? 900 : line % 3); i++) {
        out.string("a tag that is not short, number " + (line + i));
      }
      out.end().end();
    };
  }

  private static DocumentBody named(String id) {
    return out -> out.beginObject().name("of").string(id).end();
  }

  private static void prepare(Database database) {
    if (database.collection("docs").indexes().isEmpty()) {
      database.collection("docs").createIndex("by-tag", Path.parse("tags"), Path.parse("line"));
      database.collection("names").createIndex("by-id", Path.parse("of"));
      database.collection("small").put("one", "{}".getBytes(StandardCharsets.UTF_8));
    }
  }

  private static long line(ValueReader document) {
    ValueReader first = document.children();
    first.next();
    return first.integer();
  }

  /// Goes on up to a line, with a mark each thousand.
  private static void put(Loader loader, int to) {
    prepare(loader.database());
    String position = loader.position();
    for (int from = position == null ? 0 : Integer.parseInt(position); from < to; from += 1_000) {
      IntStream.range(from, Math.min(to, from + 1_000))
          .parallel()
          .forEach(line -> loader.put("docs", id(line), line, body(line)));
      if (from + 1_000 <= to) {
        loader.mark(Integer.toString(from + 1_000));
      }
    }
  }

  private static Map<String, Long> finish(Loader loader, LongConsumer progress, Runnable last) {
    AtomicLong seen = new AtomicLong();
    loader.end(
        "docs",
        () ->
            (id, document) -> {
              seen.incrementAndGet();
              loader.put("names", "n" + line(document), 0, named(id));
            },
        progress);
    return loader.finish(
        transaction -> {
          last.run();
          transaction.add("seen", seen.get());
        },
        progress);
  }

  private void finish() {
    try (Loader loader = open("lines")) {
      put(loader, LINES);
      assertEquals(IDS, finish(loader, _ -> {}, () -> {}).get("docs"));
    }
    try (Database loaded = Database.open(target());
        Database written = Database.open(directory.resolve("written"))) {
      prepare(written);
      written.transact(
          transaction -> {
            for (int line = LINES - IDS; line < LINES; line++) {
              transaction.put("docs", id(line), body(line));
              transaction.put("names", "n" + line, named(id(line)));
            }
            return true;
          });
      for (String collection : List.of("docs", "names", "small")) {
        assertEquals(content(written, collection), content(loaded, collection));
      }
      assertEquals(IDS, loaded.counter("seen"));
      assertEquals(List.of(), loaded.check(true, _ -> {}).findings());
      assertEquals(
          written.check(false, _ -> {}).indexEntries(),
          loaded.check(false, _ -> {}).indexEntries());
      assertTrue(loaded.collection("docs").delete(id(LINES - 6)));
    }
    try (Database again = Database.open(target())) {
      assertEquals(IDS - 1, again.collection("docs").count());
      assertEquals(List.of(), again.check(true, _ -> {}).findings());
    }
    assertFalse(Files.exists(directory.resolve("loaded.loading")));
  }

  private static Map<String, String> content(Database database, String collection) {
    Map<String, String> content = new TreeMap<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(collection, null)) {
      while (cursor.next()) {
        content.put(cursor.id(), new String(cursor.json(), StandardCharsets.UTF_8));
      }
    }
    return content;
  }

  private static void assertRefused(String code, Executable step) {
    assertEquals(code, assertThrows(ProblemException.class, step).problem().code());
  }

  private static void breakOff() {
    throw new BrokenOff();
  }

  @Test
  void itIsWhatTransactionsMake() {
    finish();
  }

  @Test
  void itGoesOnWhereverItWasBrokenOff() throws IOException {
    try (Loader loader = open("something else")) {
      put(loader, 999);
    }
    assertFalse(Files.exists(directory.resolve("loaded.loading")), "nothing was marked");
    try (Loader loader = open("lines")) {
      assertNull(loader.position());
      put(loader, 1_700);
      assertRefused("directory_in_use", () -> open("lines"));
    }
    assertRefused("other_load", () -> open("something else"));
    try (Loader loader = open("lines")) {
      assertEquals("1000", loader.position());
      put(loader, LINES);
      // The tables have taken the files by then.
      assertThrows(BrokenOff.class, () -> finish(loader, _ -> {}, LoaderTest::breakOff));
    }
    try (Loader loader = open("lines")) {
      assertThrows(BrokenOff.class, () -> finish(loader, _ -> breakOff(), () -> {}));
    }
    assertFalse(Files.exists(target()));
    // It is whole, and its place is taken.
    try (Loader loader = open("lines")) {
      Files.writeString(Files.createDirectory(target()).resolve("other"), "");
      assertRefused("target_not_empty", () -> finish(loader, _ -> {}, () -> {}));
    }
    assertRefused("target_not_empty", () -> open("lines"));
    Files.delete(target().resolve("other"));
    finish();
  }

  @Test
  void whatOnlyTransactionsCanKeepRightIsRefused() {
    try (Loader loader = open("lines")) {
      prepare(loader.database());
      loader
          .database()
          .collection("users")
          .createIndex("by-name", IndexRule.UNIQUE, Path.parse("of"));
      assertRefused("not_loadable", () -> loader.put("users", "a", 0, named("a")));
      assertRefused("not_loadable", () -> loader.put("small", "a", 0, named("a")));
      assertRefused("invalid_id", () -> loader.put("docs", "", 0, named("a")));
    }
  }
}
