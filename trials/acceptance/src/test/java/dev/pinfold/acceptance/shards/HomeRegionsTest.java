package dev.pinfold.acceptance.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoWriteException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.FindOneAndUpdateOptions;
import com.mongodb.client.model.ReturnDocument;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Machines;
import dev.pinfold.base.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.bson.conversions.Bson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs three regions of three members, each region in a network namespace. The region `rN` has the
/// home `hN`.
@Tag("documents")
@Tag("alone")
class HomeRegionsTest {
  private static final int MEMBERS_PER_REGION = 3;
  private static final int USERS_PER_HOME = 10;

  /// The number of sessions that repeat each write, so that their records are on several shards.
  private static final int SESSIONS = 6;

  @TempDir Path directory;

  /// The acknowledged balance of each document.
  private final Map<String, Integer> ledger = new TreeMap<>();

  /// The region of each issued hash tag.
  private final Map<String, Integer> regions = new HashMap<>();

  @Test
  void homes_regionCutOffAndClusterRestored_keepDocumentsInTheirRegions() throws Exception {
    String[] keys = {
      "backup.to=" + directory.resolve("backup"),
      "backup.lease=10s",
      "backup.restore-if-empty=true",
      "replicated.election-timeout=3s",
      "shards.election-timeout=3s",
      "shards.copy-memory=8MiB"
    };
    try (Machines machines = new Machines(directory, MEMBERS_PER_REGION)) {
      machines.startWithDocuments("regions", keys);
      addHomes(machines);
      try (MongoClient driver = machines.driver()) {
        createUsers(driver);
        moveUser(machines, driver);
      }
      serveWithoutRegion(machines, 0);
      new Backup(machines.server(0)).awaitDocuments();
      machines.killAll();
      assertStoredOnlyInHomes(machines);

      for (int member = 0; member < machines.members(); member++) {
        Disk.deleteTree(machines.data(member));
      }
      machines.launch("regions-restored", keys);
      awaitLog(machines, "restoring the documents");
      awaitLog(machines, "documents restored");
      machines.awaitWhole();

      try (MongoClient driver = machines.driver()) {
        Map<String, Integer> restored = new TreeMap<>();
        accounts(driver)
            .find()
            .forEach(found -> restored.put(found.getString("_id"), found.getInteger("balance")));
        assertEquals(ledger, restored);
        assertTrue(regions.containsKey(tag(driver, "user0", "h1")));
      }
      machines.killAll();
      assertStoredOnlyInHomes(machines);
    }
  }

  /// Waits for a message in any member's log.
  private static void awaitLog(Machines machines, String message) throws Exception {
    Await.until(
        "a member logs: " + message,
        () -> {
          for (int member = 0; member < machines.members(); member++) {
            if (machines.server(member).log().contains(message)) {
              return true;
            }
          }
          return false;
        });
  }

  private static void addHomes(Machines machines) throws Exception {
    assertTrue(
        machines
            .command("cluster", "home", "add", "h0", "--region", "mars")
            .expect(1)
            .errors()
            .contains("the regions are r0, r1, r2"));
    machines.command("cluster", "home", "add", "h1", "--region", "r1", "--no-wait").orFail();
    machines.command("cluster", "home", "add", "h2", "--region", "r2", "--no-wait").orFail();
    machines.command("cluster", "home", "add", "h0", "--region", "r1").orFail();
    machines.command("cluster", "home", "set", "h0", "--region", "r0").orFail();
    // The documents without a home, and so the server's own records, are in the region that fails.
    machines.command("cluster", "share", "r0=100").orFail();
    Await.until(
        "the homes are ready",
        () -> machines.server(0).admin().get("/v1/shards/regions").json().path("homes"),
        homes -> homes.valueStream().allMatch(home -> home.path("state").asText().equals("ready")));
  }

  private static MongoCollection<Document> accounts(MongoClient driver) {
    return driver.getDatabase("bank").getCollection("accounts");
  }

  private static String tag(MongoClient driver, String key, String home) {
    return driver
        .getDatabase("bank")
        .runCommand(new Document("homeTag", key).append("home", home))
        .getString("tag");
  }

  private void createUsers(MongoClient driver) {
    assertThrows(MongoCommandException.class, () -> tag(driver, "user0", "h9"));
    for (int region = 0; region < Machines.COUNT; region++) {
      for (int user = 0; user < USERS_PER_HOME; user++) {
        String tag = tag(driver, "user" + user, "h" + region);
        regions.put(tag, region);
        open(driver, tag + "checking");
        open(driver, tag + "savings");
      }
    }
    for (int region = 0; region < Machines.COUNT; region++) {
      for (int i = 0; i < SESSIONS; i++) {
        try (ClientSession session = driver.startSession()) {
          writeSecrets(driver, session, tag(driver, "user" + i, "h" + region), secretOf(region));
        }
      }
    }
  }

  private static String secretOf(int region) {
    return "passport-" + region + "-4f9a7c1e0b3d5a68";
  }

  /// Runs every write command on documents with a secret, mostly without a hash tag in its filter.
  private static void writeSecrets(
      MongoClient driver, ClientSession session, String tag, String secret) {
    MongoCollection<Document> people = driver.getDatabase("bank").getCollection("people");
    Function<String, Document> person =
        name -> new Document("_id", tag + name + secret).append("secret", secret);
    Bson all = Filters.eq("secret", secret);
    Bson visit = Updates.inc("visits", 1);
    people.insertMany(
        session, List.of(new Document("secret", "none"), person.apply("a"), person.apply("b")));
    people.updateOne(session, all, visit);
    people.updateMany(session, all, visit);
    people.replaceOne(session, all, new Document("secret", secret));
    people.updateOne(
        session,
        Filters.eq("absent", tag),
        Updates.setOnInsert(person.apply("c")),
        new UpdateOptions().upsert(true));
    people.findOneAndUpdate(session, all, visit);
    people.findOneAndReplace(session, all, new Document("secret", secret));
    people.findOneAndUpdate(
        session,
        Filters.eq("missing", tag),
        Updates.setOnInsert(person.apply("d")),
        new FindOneAndUpdateOptions().upsert(true).returnDocument(ReturnDocument.AFTER));
    assertThrows(MongoWriteException.class, () -> people.insertOne(session, person.apply("a")));
    session.withTransaction(() -> {
      people.insertOne(session, new Document("secret", "none"));
      return people.findOneAndUpdate(session, all, visit);
    });
    people.findOneAndDelete(session, all);
    people.deleteOne(session, all);
    people.deleteMany(session, all);
  }

  private void open(MongoClient driver, String id) {
    accounts(driver).insertOne(new Document("_id", id).append("balance", 100));
    ledger.put(id, 100);
  }

  private void moveUser(Machines machines, MongoClient driver) throws Exception {
    open(driver, "{traveller}checking");
    open(driver, "{traveller}savings");
    machines.command("cluster", "move-tag", "{traveller}", "--home", "h2").orFail();
    String tag = tag(driver, "traveller", "h2");
    regions.put(tag, 2);
    for (String account : List.of("checking", "savings")) {
      ledger.put(tag + account, ledger.remove("{traveller}" + account));
    }
    assertTrue(machines.command("cluster", "locate", tag).orFail().output().contains("home h2"));
  }

  private void serveWithoutRegion(Machines machines, int down) throws Exception {
    machines.cut(down);
    try (MongoClient driver = machines.driverOf(1)) {
      for (String tag : regions.keySet()) {
        if (regions.get(tag) != down) {
          use(driver, tag);
        }
      }
      String newcomer = tag(driver, "newcomer", "h2");
      regions.put(newcomer, 2);
      open(driver, newcomer + "checking");
    }
    machines.mend(down);
    machines.awaitWhole();
  }

  /// Runs a retryable write, a transaction and a query within one hash tag.
  private void use(MongoClient driver, String tag) {
    MongoCollection<Document> accounts = accounts(driver);
    accounts.updateOne(Filters.eq(tag + "checking"), Updates.inc("balance", 5));
    try (ClientSession session = driver.startSession()) {
      session.withTransaction(() -> {
        accounts.updateOne(session, Filters.eq(tag + "checking"), Updates.inc("balance", -30));
        return accounts.updateOne(session, Filters.eq(tag + "savings"), Updates.inc("balance", 30));
      });
    }
    ledger.merge(tag + "checking", -25, Integer::sum);
    ledger.merge(tag + "savings", 30, Integer::sum);
    Map<String, Integer> found = new HashMap<>();
    accounts
        .find(Filters.regex("_id", "^" + tag.replace("{", "\\{").replace("}", "\\}")))
        .forEach(each -> found.put(each.getString("_id"), each.getInteger("balance")));
    assertEquals(Map.of(tag + "checking", 75, tag + "savings", 130), found);
  }

  /// Searches all files of the stopped members' shard replicas, including their Raft logs.
  private void assertStoredOnlyInHomes(Machines machines) throws Exception {
    Map<String, Set<Integer>> found = new TreeMap<>();
    for (int member = 0; member < machines.members(); member++) {
      for (String id : idsOn(machines.data(member).resolve("shards"))) {
        found.computeIfAbsent(id, _ -> new HashSet<>()).add(member);
      }
    }
    for (int region = 0; region < Machines.COUNT; region++) {
      int home = region;
      assertEquals(
          Set.of(home),
          found.getOrDefault(secretOf(home), Set.of()).stream()
              .map(member -> member / MEMBERS_PER_REGION)
              .collect(Collectors.toSet()),
          "the regions that store the secret");
    }
    for (String id : ledger.keySet()) {
      int region = regions.get(id.substring(0, id.indexOf('}') + 1));
      Set<Integer> members = found.getOrDefault(id, Set.of());
      assertTrue(members.size() >= 2, id + " is on the members " + members);
      assertFalse(
          members.stream().anyMatch(member -> member / MEMBERS_PER_REGION != region),
          id + " is on the members " + members);
    }
  }

  /// Returns a text as it is, in hexadecimal digits, and in Base64 at each of three offsets.
  private static Stream<String> encodings(String text) {
    Stream<String> base64 =
        IntStream.range(0, 3)
            .mapToObj(shift ->
                Base64.getEncoder().encodeToString((" ".repeat(shift) + text).getBytes(ISO_8859_1)))
            .map(encoded -> encoded.substring(4, encoded.length() - 4));
    return Stream.concat(
        Stream.of(text, HexFormat.of().formatHex(text.getBytes(ISO_8859_1))), base64);
  }

  private Set<String> idsOn(Path shards) throws Exception {
    Set<String> ids = new HashSet<>();
    try (Stream<Path> files = Files.walk(shards)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String bytes = Files.readString(file, ISO_8859_1);
        Stream.concat(
                ledger.keySet().stream(),
                IntStream.range(0, Machines.COUNT).mapToObj(HomeRegionsTest::secretOf))
            .filter(text -> encodings(text).anyMatch(bytes::contains))
            .forEach(ids::add);
      }
    }
    return ids;
  }
}
