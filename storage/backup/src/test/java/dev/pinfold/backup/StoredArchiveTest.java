package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Restores backups that earlier releases wrote. Never regenerate the fixtures.
class StoredArchiveTest {

  @TempDir Path directory;

  /// Each archive has the document `d0` in a base backup, and `d1` to `d34` in three journal
  /// segments, one of them merged.
  @ParameterizedTest
  @CsvSource({"format-1.zip, plain,", "format-1.zip, encrypted, kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"})
  void comesBackWhole(String file, String folder, String key) throws Exception {
    unzip(file);
    try (Ledger ledger =
        new Ledger(
            directory,
            new DirectoryTarget(directory.resolve(folder)),
            key == null ? null : key.getBytes(UTF_8))) {
      ledger.open(ledger.restore(Moment.NEWEST));
      assertEquals(
          IntStream.range(0, 35).boxed().collect(Collectors.toMap(i -> "d" + i, i -> "" + i)),
          Ledger.documents(ledger.database));
      assertEquals(35, Verification.check(ledger.database, _ -> {}));
      ledger.write(1);
      ledger.archive();
      ledger.assertNewest();
    }
  }

  /// Release e2df7b64 wrote these document backups.
  @ParameterizedTest
  @CsvSource({"plain,", "encrypted, kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"})
  void restoresDocumentsIndexesAndCounters(String folder, String key) throws IOException {
    unzip("documents-format-1.zip");
    try (Archive archive =
            new Archive(
                new DirectoryTarget(directory.resolve(folder)),
                key == null ? null : key.getBytes(UTF_8));
        Database into = Database.open(directory.resolve("restored"))) {
      String name = "20261201T000000000Z";
      assertEquals(List.of(name), DocumentBackup.moments(archive));
      Clock clock = Clock.systemUTC();
      DocumentBackup backup = new DocumentBackup(_ -> {});
      Ledger.assertProblem("backup_of_another_database", () -> backup.save(into, archive, clock));
      assertEquals(
          new DocumentBackup.Done(name, 3), backup.restore(archive, name, into, (_, id, _) -> id));

      Collection people = into.collection("people");
      assertEquals(
          "{\"mail\":\"a@b\",\"tags\":[1,{\"ü\":null}]}", new String(people.get("alice"), UTF_8));
      assertEquals(
          "{\"mail\":\"b@b\",\"ok\":true,\"x\":-1.5}", new String(people.get("bob"), UTF_8));
      assertEquals("{\"sum\":12}", new String(into.collection("orders").get("{alice}1"), UTF_8));
      assertEquals(
          Map.of(
              "mail", List.of("[mail]", false, IndexRule.UNIQUE),
              "end", List.of("[seen]", false, IndexRule.endingAfter(Duration.ofHours(1))),
              "odd", List.of("[\"a.b\", c.d]", true, IndexRule.NONE)),
          people.indexes().stream()
              .collect(
                  Collectors.toMap(
                      IndexDefinition::name,
                      index ->
                          List.of(index.paths().toString(), index.sparse(), people.rule(index)))));
      assertEquals(7, into.counter("visits"));

      // The backup has no database id, so no database may prune it.
      backup.save(into, archive, clock);
      String newest = backup.save(into, archive, clock).moment();
      DocumentBackup.prune(archive, 1);
      assertEquals(
          List.of(
              new DocumentBackup.Saved(name, null, null, false),
              new DocumentBackup.Saved(newest, into.identity(), 3L, false)),
          DocumentBackup.list(archive));
      assertEquals(3, backup.restore(archive, name, into, (_, id, _) -> id).documents());
    }
  }

  private void unzip(String file) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/" + file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
  }
}
