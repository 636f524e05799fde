package dev.pinfold.cli.db;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.JournalReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server's backup continues from its journal after commands have opened the database.
class KeptJournalTest {
  @TempDir Path directory;

  private Database openAsServer() {
    return Database.open(directory, DatabaseOptions.DEFAULT, 1 << 20);
  }

  @Test
  void commands_databaseWithJournal_keepUnarchivedEntries() {
    Envelope archived;
    try (Database server = openAsServer()) {
      archived = server.beginJournal();
    }
    InDatabase commands = new InDatabase(directory);
    commands.good("put", "fruit", "apple", "{}");
    commands.good("check");
    try (Database server = openAsServer();
        JournalReader journal = server.journal(archived)) {
      assertNotNull(journal.next());
    }
  }

  @Test
  void commands_databaseWithoutJournal_startNone() {
    InDatabase commands = new InDatabase(directory);
    commands.good("put", "fruit", "apple", "{}");
    commands.good("check");
    assertFalse(Database.keepsJournal(directory));
  }
}
