package dev.pinfold.verify.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// However a database's files are damaged, it answers rightly and completely, or it refuses and
/// names the cause.
///
/// `-Ddamages=100000` tries more of them, `-Ddamages.first=4711` begins with that one.
class DamagedFilesTest {

  private static final int MANY = Integer.getInteger("damages", Scale.of(600, 10_000));
  private static final int FIRST = Integer.getInteger("damages.first", 0);

  @TempDir Path directory;
  private List<Image> images;
  private final Map<String, Integer> outcomes = new TreeMap<>();

  @BeforeEach
  void make() throws IOException {
    images = Image.all(directory.resolve("whole"));
  }

  @Test
  void nothingIsWrongWithTheWholeFiles() throws IOException {
    for (Image image : images) {
      assertEquals("right", outcome(image, "nothing"), image.name());
    }
  }

  @Test
  void damageIsToldOrHarmless() throws IOException {
    damage(FIRST, 100);
  }

  @Test
  @Tag("kills")
  @Tag("soak")
  void muchDamageIsToldOrHarmless() throws IOException {
    damage(FIRST, MANY);
  }

  /// RocksDB reads such a record for ever if its kind is one of logs that are used again.
  @Test
  void aRecordOfTheManifestThatSeemsToReachBeyondItsEndIsNoCrash() throws IOException {
    Image image =
        images.stream()
            .filter(one -> one.name().equals("tables and a log"))
            .findFirst()
            .orElseThrow();
    var files = new TreeMap<>(image.files());
    String name = files.ceilingKey("MANIFEST");
    for (int kind = 1; kind <= 11; kind++) {
      byte[] manifest = image.files().get(name).clone();
      ByteBuffer records = ByteBuffer.wrap(manifest).order(ByteOrder.LITTLE_ENDIAN);
      int at = 0;
      while (at < manifest.length / 3) {
        at += 7 + records.getShort(at + 4);
      }
      records.putShort(at + 4, (short) 30_000).put(at + 6, (byte) kind);
      files.put(name, manifest);
      assertEquals("storage_corrupt", outcome(image.with(files), "kind " + kind));
      files.put(name, Arrays.copyOf(manifest, at + 12));
      assertNotEquals("right", outcome(image.with(files), "the last, of kind " + kind));
    }
  }

  private void damage(int first, int count) throws IOException {
    for (int seed = first; seed < first + count; seed++) {
      Image image = images.get(seed % images.size());
      Damage damage = Damage.of(image.files(), seed);
      String what = "damage " + seed + ", " + image.name() + ": " + damage.what();
      outcomes.merge(outcome(image.with(damage.files()), what), 1, Integer::sum);
    }
    System.out.println(count + " damages: " + outcomes);
    assertTrue(outcomes.getOrDefault("right", 0) > count / 10, outcomes.toString());
    assertTrue(outcomes.getOrDefault("log_damaged", 0) > count / 20, outcomes.toString());
  }

  /// What becomes of a database: "right", or the code of its refusal.
  private String outcome(Image image, String what) throws IOException {
    Path damaged = directory.resolve("damaged");
    image.write(damaged);
    try (Database database = Database.open(damaged, DatabaseOptions.DEFAULT.existingOnly())) {
      Check.Report report = database.check(true, _ -> {});
      try {
        assertEquals(image.answers(), Answers.of(database), what);
      } catch (ProblemException e) {
        verifyNamed(e.problem(), what);
        assertTrue(!report.isClean(), () -> what + ": the check has not seen " + e.getMessage());
        return e.problem().code();
      }
      return report.isClean() ? "right" : "right so far, " + "told by the check";
    } catch (ProblemException e) {
      verifyNamed(e.problem(), what);
      return e.problem().code();
    } catch (RuntimeException e) {
      return fail(what, e);
    } finally {
      delete(damaged);
    }
  }

  private static void verifyNamed(Problem problem, String what) {
    assertEquals(Problem.Kind.CORRUPT, problem.kind(), () -> what + ": " + problem);
    assertTrue(
        problem.message().matches("(?s).*(\\d{6}\\.(log|sst)|MANIFEST-\\d+|CURRENT|log).*"),
        () -> what + ": " + problem);
  }

  private static void delete(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
