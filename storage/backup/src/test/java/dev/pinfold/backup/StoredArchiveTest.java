package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.backup.targets.DirectoryTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Archives of each format come back. Those here are never made again: each has a base with the
/// document `d0`, and `d1` to `d34` in a merged piece and two others.
class StoredArchiveTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"format-1.zip, plain,", "format-1.zip, encrypted, kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"})
  void comesBackWhole(String file, String folder, String key) throws Exception {
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/" + file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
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
}
