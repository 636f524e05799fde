package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens `e2df7b64.zip`, a database that the server of that release made from the commands in
/// `e2df7b64.txt`. Neither file may be changed.
final class ReleasedDatabaseTest {
  private static final List<BsonDocument> COMMANDS =
      Grammar.text("e2df7b64.txt").lines().map(Served::json).toList();

  @Test
  void itBehavesLikeANewOneBeforeAndAfterItsIndexesAreUpgraded(@TempDir Path directory)
      throws IOException {
    unpack(directory.resolve("old"));
    try (Served old = new Served(directory.resolve("old"), Served.HERE);
        Served fresh = new Served(directory.resolve("new"), Served.HERE)) {
      COMMANDS.forEach(fresh.client.getDatabase("test")::runCommand);
      assertAlike(fresh, old, 1);
      COMMANDS.stream()
          .filter(command -> command.containsKey("createIndexes"))
          .forEach(old.client.getDatabase("test")::runCommand);
      assertEquals(parts(fresh), parts(old));
      assertAlike(fresh, old, 2);
    }
  }

  private static void unpack(Path directory) throws IOException {
    Files.createDirectories(directory);
    try (ZipInputStream zip =
        new ZipInputStream(ReleasedDatabaseTest.class.getResourceAsStream("e2df7b64.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }

  private static List<String> parts(Served served) {
    return served.database.collection("c").indexes().stream()
        .map(index -> index.name())
        .sorted()
        .toList();
  }

  private static void assertAlike(Served fresh, Served old, int round) {
    for (Served served : List.of(fresh, old)) {
      assertCode(11_000, () -> served.collection("c").insertOne(json("{u: 1.0}")));
      assertCode(121, () -> served.collection("checked").insertOne(json("{n: -1}")));
      served.collection("c").insertOne(json("{_id: 1%d, a: 2, n: 2, s: 'Á'}".formatted(round)));
      assertEquals(List.of(), served.database.check(false, _ -> {}).findings());
    }
    assertEquals(indexes(fresh), indexes(old));
    List<BsonDocument> queries = new ArrayList<>();
    queries.add(json("{find: 'checked', filter: {_id: NumberDecimal('0.1'), s: 'e'}}"));
    queries.add(json("{find: 'c', filter: {s: 'a'}, collation: {locale: 'en', strength: 2}}"));
    for (int seed = 0; seed < 100; seed++) {
      queries.add(json(new Grammar(100L * round + seed).generate("query")));
    }
    try (Replay expected = new Replay(fresh.client, "test", false);
        Replay actual = new Replay(old.client, "test", false)) {
      queries.forEach(query -> assertEquals(expected.run(query), actual.run(query), query::toJson));
    }
  }

  private static Set<BsonDocument> indexes(Served served) {
    return Set.copyOf(
        served.collection("c").listIndexes(BsonDocument.class).into(new ArrayList<>()));
  }
}
