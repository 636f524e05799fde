package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Bank;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A single server with pins and documents loses its disk.
@Tag("backups")
@Tag("soak")
class DocumentRestoreTest {

  @TempDir Path directory;

  private String address;

  private MongoClient driver(String credentials) {
    return MongoClients.create("mongodb://" + credentials + address);
  }

  @Test
  void pinsAndDocumentsAreRestoredToTheSameTime() throws Exception {
    address = "127.0.0.1:" + Ports.free();
    Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "7a".repeat(32));
    String config =
        "--config="
            + Files.writeString(
                directory.resolve("pinfold.yaml"),
                """
                data: data
                mongodb: {enabled: true, listen: "%s"}
                backup: {to: archive, key-file: %s, every: 200ms, lease: 2s, verify-every: 0s}
                """
                    .formatted(address, key));
    try (ServerProcess server =
        ServerProcess.start("documents", directory.resolve("data"), config)) {
      Backup backup = new Backup(server);
      Bank.Moment early;
      Bank.Moment last;
      try (MongoClient client = driver("");
          Bank bank = new Bank(client)) {
        server.newOwner("early");
        early = bank.moment(backup::awaitDocuments);
        server.newOwner("late");
        backup.run("verify").orFail();
        server.kill();
        server.restart();
        bank.moment(backup::awaitDocuments);
        bank.stop();
        client
            .getDatabase("admin")
            .runCommand(Document.parse("{createUser: 'ann', pwd: 'secret', roles: ['root']}"));
        last = bank.moment(backup::awaitDocuments);
      }
      backup.loseMachine();

      PinfoldCommand.run("restore", config, "--at", early.time().toString()).orFail();
      server.restart();
      server.admin().get("/v1/owners/early").expect(200);
      server.admin().get("/v1/owners/late").expect(404);
      try (MongoClient client = driver("")) {
        Bank.assertRestored(early, client);
      }
      // The restored server continues both archives, and the abandoned changes stay in them.
      backup.awaitComplete();
      backup.awaitDocuments();
      backup.loseMachine();

      PinfoldCommand.run("restore", config, "--at", last.time().toString()).orFail();
      server.restart();
      server.admin().get("/v1/owners/late").expect(200);
      try (MongoClient ann = driver("ann:secret@");
          MongoClient nobody = driver("")) {
        Bank.assertRestored(last, ann);
        assertEquals(
            13,
            assertThrows(MongoException.class, () -> Bank.assertRestored(last, nobody)).getCode());
      }
    }
  }
}
