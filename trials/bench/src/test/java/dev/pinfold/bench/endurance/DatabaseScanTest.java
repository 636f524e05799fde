package dev.pinfold.bench.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.value.Path;
import dev.pinfold.model.PinStatus;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseScanTest {

  private static final Map<String, Digest> RECORD = Map.of("alice", Digest.of("cid", "photo"));

  private Database database;

  @BeforeEach
  void storeOnePin(@TempDir File directory) throws IOException {
    database = Database.open(directory.toPath());
    String pinned = "'status':" + PinStatus.PINNED.number();
    put("owners", "alice", "{'number':1}");
    put("pins", "cid", "{'name':'photo'," + pinned + "}");
    put("requests", "id", "{'cid':'cid','owner':1,'search':'photo'," + pinned + "}");
    index("status");
    assertEquals(RECORD, DatabaseScan.digests(database));
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void put(String collection, String id, String json) {
    database.collection(collection).put(id, json.replace('\'', '"').getBytes(UTF_8));
  }

  private void index(String field) {
    database
        .collection("requests")
        .createIndex("by-status", Path.parse("owner"), Path.parse(field));
  }

  @ParameterizedTest
  @CsvSource({"pins, cid", "requests, id", "owners, alice"})
  void detectsALostDocument(String collection, String id) throws IOException {
    database.collection(collection).delete(id);
    assertNotEquals(RECORD, DatabaseScan.digests(database));
  }

  @ParameterizedTest
  @CsvSource({
    "pins, cid, name, \"other\"",
    "pins, cid, status, 99",
    "requests, id, cid, \"other\"",
    "requests, id, search, \"other\"",
    "requests, id, owner, 2",
    "requests, id, status, 99"
  })
  void detectsAChangedField(String collection, String id, String field, String json)
      throws IOException {
    database.collection(collection).set(id, Path.parse(field), json.getBytes(UTF_8));
    assertNotEquals(RECORD, DatabaseScan.digests(database));
  }

  @Test
  void detectsAWrongIndexEntry() throws IOException {
    database.collection("requests").set("id", Path.parse("stale"), "99".getBytes(UTF_8));
    database.collection("requests").dropIndex("by-status");
    index("stale");
    assertTrue(DatabaseScan.digests(database).containsKey(DatabaseScan.INDEX_DIFFERS));
  }
}
