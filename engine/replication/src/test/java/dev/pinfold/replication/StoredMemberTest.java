package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of a member in format 1 can be read: its database has one document, and its log a
/// second.
class StoredMemberTest {

  @Test
  void hasAllOfItsDatabaseAndItsLog(@TempDir Path directory) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("format-1.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    Path database = directory.resolve("database");
    try (Survivor survivor =
        new Survivor(directory.resolve("member"), database, DatabaseOptions.DEFAULT)) {
      Survivor.Findings found = survivor.examine();
      assertEquals(
          List.of("m1", Set.of("m2", "m3"), 2L, ""),
          List.of(found.name(), found.others().keySet(), found.commit(), found.damage()));
      survivor.secede(own -> assertEquals(2, own.collection("c").count()));
    }
  }
}
