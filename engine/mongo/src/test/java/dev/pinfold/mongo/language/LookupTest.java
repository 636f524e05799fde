package dev.pinfold.mongo.language;

import static dev.pinfold.mongo.language.Cases.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the in-memory index of a `$lookup` on a field without an index.
final class LookupTest {
  private static final List<BsonValue> FIELDS =
      value(
              """
              [{k: 1}, {k: 1.0}, {k: NumberDecimal('1.00')}, {k: null}, {}, {k: []}, {k: [1, 2, 2]},
               {k: [[1, 2], null]}, {k: 'a'}, {k: 'A'}, {k: /a/}, {k: NaN}, {k: undefined},
               {k: {x: 1}}, {k: [{x: 1}, {x: [2, 'a']}, {y: 1}]}, {k: [[{x: 1}]]}, {k: {x: null}}]
              """)
          .asArray();

  /// A collection without indexes, which counts the queries that name no ids.
  private static final class Unindexed implements Pipeline.Source {
    private final List<BsonDocument> documents;
    private final boolean reportsScans;
    private int scans;

    Unindexed(List<BsonValue> fields, boolean reportsScans) {
      this.documents =
          IntStream.range(0, fields.size())
              .mapToObj(
                  id -> Values.with(fields.get(id).asDocument(), List.of("_id"), Values.of(id)))
              .toList();
      this.reportsScans = reportsScans;
    }

    @Override
    public Stream<BsonDocument> find(String collection, Selection selection) {
      if (Filters.conjuncts(selection.filter()).noneMatch(each -> each.getKey().equals("_id"))) {
        scans++;
      }
      return selection.among(documents.stream());
    }

    @Override
    public boolean scans(String collection, Selection selection) {
      return reportsScans;
    }

    List<BsonDocument> join(Context context, String local, String foreign, int rounds) {
      BsonValue stage =
          value(
              "{$lookup: {from: 'c', localField: '%s', foreignField: '%s', as: 'joined'}}"
                  .formatted(local, foreign));
      return new Pipeline(context, this)
          .compile(List.of(stage))
          .apply(IntStream.range(0, rounds).boxed().flatMap(_ -> documents.stream()))
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          k | k | {}
          k | k | {locale: 'en', strength: 2}
          k | k.x | {}
          k.x | k | {}
          k | k.0 | {}
          k.x | k.x | {locale: 'en', strength: 2}
          """)
  void apply_withIndex_findsTheDocumentsOfAScan(String local, String foreign, String collation) {
    Unindexed indexed = new Unindexed(FIELDS, true);
    assertEquals(
        new Unindexed(FIELDS, false).join(Cases.context(collation), local, foreign, 2),
        indexed.join(Cases.context(collation), local, foreign, 2));
    assertEquals(5, indexed.scans);
  }

  @Test
  void apply_indexExceedsTheBuffer_scansAndReleasesItsMemory() {
    Context context = Cases.context();
    String large = "x".repeat((int) context.memory().bufferBytes() / 12);
    Unindexed source =
        new Unindexed(
            IntStream.range(0, 8)
                .<BsonValue>mapToObj(n -> Values.document("k", n + large))
                .toList(),
            true);
    source
        .join(context, "k", "k", 1)
        .forEach(document -> assertEquals(1, document.getArray("joined").size()));
    assertEquals(9, source.scans);
    assertEquals(0, context.memory().held());
  }
}
