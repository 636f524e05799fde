package dev.pinfold.documents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Path;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts of several scans of indexes, against arithmetic.
class IntersectionTest {

  private static final int DOCUMENTS = 1_500;
  private static final int[] DIVISORS = {1, 2, 3, 50, 401, 5_000};

  @TempDir java.nio.file.Path directory;

  /// Document n has a tag for each of its divisors, and the time n / 3.
  private static void fill(Collection docs) {
    docs.createIndex("by-tag", Path.parse("tags"), Path.parse("at"));
    docs.createIndex("by-member", Path.parse("meta.*"), Path.parse("at"));
    for (int n = 1; n <= DOCUMENTS; n++) {
      int number = n;
      List<Integer> tags = Arrays.stream(DIVISORS).filter(d -> number % d == 0).boxed().toList();
      String json =
          "{\"tags\": %s, \"meta\": {\"rest\": %d}, \"at\": %d}".formatted(tags, n % 7, n / 3);
      docs.put("d" + n, json.getBytes(StandardCharsets.UTF_8));
    }
  }

  private record Condition(IndexScan scan, IntPredicate holds) {

    static Condition any(ReadView view, Random random) {
      int divisor = DIVISORS[random.nextInt(DIVISORS.length)];
      int rest = random.nextInt(7);
      Condition whole =
          random.nextInt(4) == 0
              ? new Condition(
                  view.entries("docs", "by-member").equal("rest", rest), n -> n % 7 == rest)
              : new Condition(view.entries("docs", "by-tag").equal(divisor), n -> n % divisor == 0);
      int from = random.nextInt(DOCUMENTS / 3);
      return random.nextInt(3) > 0
          ? whole
          : new Condition(
              whole.scan.atLeast(from).lessThan(from + 200),
              whole.holds.and(n -> n / 3 >= from && n / 3 < from + 200));
    }
  }

  @Test
  void countsAreThoseOfTheDocuments() {
    Random random = new Random(27);
    try (Database database =
        Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED))) {
      fill(database.collection("docs"));
      try (ReadView view = database.readView()) {
        for (int round = 0; round < 300; round++) {
          Condition lead = Condition.any(view, random);
          IntPredicate all = lead.holds;
          List<IndexScan> with = new ArrayList<>();
          List<IndexScan> without = new ArrayList<>();
          for (int i = random.nextInt(4); i > 0; i--) {
            Condition other = Condition.any(view, random);
            boolean required = random.nextBoolean();
            (required ? with : without).add(other.scan);
            all = all.and(required ? other.holds : other.holds.negate());
          }
          int max = random.nextBoolean() ? DOCUMENTS : random.nextInt(20);
          assertEquals(
              IntStream.rangeClosed(1, DOCUMENTS).filter(all).limit(max).count(),
              lead.scan.count(max, with, without),
              "round " + round);
        }
        IndexScan tags = view.entries("docs", "by-tag");
        ProblemException refusal =
            assertThrows(
                ProblemException.class, () -> tags.count(1, List.of(tags.equal(1)), List.of()));
        assertEquals("invalid_index_scan", refusal.problem().code());
      }
    }
  }
}
