package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads the pins through a server's MongoDB port, with the tokens of owners.
@Tag("contracts")
class PinsOverMongoTest {
  @TempDir Path directory;

  @Test
  void login_tokenLimitedToNetworks_worksOnlyFromThem() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    try (ServerProcess node =
        ServerProcess.start(
            "limited-tokens",
            directory.resolve("data"),
            "--set=mongodb.enabled=true",
            "--set=mongodb.listen=" + address)) {
      node.newOwner("alice");
      try (MongoClient inside = limitedClient(node, address, "127.0.0.0/8");
          MongoClient outside = limitedClient(node, address, "192.0.2.0/24")) {
        assertEquals(0, inside.getDatabase("pinfold").getCollection("pins").countDocuments());
        assertThrows(
            MongoSecurityException.class,
            outside.getDatabase("pinfold").getCollection("pins")::countDocuments);
      }
    }
  }

  private static MongoClient limitedClient(ServerProcess node, String address, String network)
      throws Exception {
    String token =
        node.admin()
            .post("/v1/owners/alice/tokens", "{\"networks\": [\"" + network + "\"]}")
            .expect(201)
            .json()
            .path("token")
            .asText();
    return MongoClients.create(
        "mongodb://alice:" + token + "@" + address + "/?authMechanism=PLAIN");
  }

  @Test
  void anOwnerReadsHerPinsAndNothingElse() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    try (ServerProcess node =
        ServerProcess.start(
            "documents-and-pins",
            directory.resolve("data"),
            "--set=mongodb.enabled=true",
            "--set=mongodb.listen=" + address)) {
      String token = node.newOwner("alice");
      String cid = Cids.of("read");
      node.cluster().post("/pins/" + cid + "?name=his").expect(200);
      node.pinning(token)
          .post("/pins", "{\"cid\": \"" + cid + "\", \"name\": \"hers\"}")
          .expect(202);
      try (MongoClient alice =
              MongoClients.create(
                  "mongodb://alice:" + token + "@" + address + "/?authMechanism=PLAIN");
          MongoClient operator = MongoClients.create("mongodb://" + address)) {
        MongoCollection<Document> hers = alice.getDatabase("pinfold").getCollection("pins");
        MongoCollection<Document> all = operator.getDatabase("pinfold").getCollection("pins");
        for (Document filter : List.of(new Document(), new Document("cid", cid))) {
          assertEquals(
              List.of("hers"), hers.distinct("name", filter, String.class).into(new ArrayList<>()));
          assertEquals(2, all.countDocuments(filter));
        }
        assertEquals(0, hers.countDocuments(all.find(new Document("name", "his")).first()));
        assertEquals(0, all.countDocuments(new Document("cid", "x")));
        assertEquals(13, assertThrows(MongoException.class, all::drop).getCode());
        assertEquals(
            13,
            assertThrows(MongoException.class, () -> alice.getDatabase("test").drop()).getCode());
        node.admin()
            .delete(
                "/v1/tokens/"
                    + node.admin().get("/v1/owners/alice/tokens").json().findPath("id").asText());
        assertEquals(13, assertThrows(MongoException.class, hers::countDocuments).getCode());
      }
    }
  }
}
