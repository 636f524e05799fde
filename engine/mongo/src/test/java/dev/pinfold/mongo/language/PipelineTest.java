package dev.pinfold.mongo.language;

import static dev.pinfold.mongo.language.Cases.assertResult;
import static dev.pinfold.mongo.language.Cases.context;
import static dev.pinfold.mongo.language.Cases.value;

import dev.pinfold.mongo.values.Values;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs pipelines, sorts and projections on lists of documents.
final class PipelineTest {
  private static final String FOREIGN = "[{k: 1}, {k: [2, 3]}, {}]";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [{a: 1, b: 2}] | {$project: {b: 1, 'a.x': '$b'}} | [{a: {x: 2}, b: 2}]
          [{a: [{x: 1, y: 1}, 5]}] | {$project: {'a.x': 1}} | [{a: [{x: 1}]}]
          [{a: [{x: 1}, 5]}] | {$set: {'a.y': 1}} | [{a: [{x: 1, y: 1}, {y: 1}]}]
          [{a: 1, b: 2}] | {$set: {a: '$$REMOVE', c: '$a'}} | [{b: 2, c: 1}]
          [] | {$project: {a: 1, b: 0}} | error 2
          [] | {$unset: ['a', 'a']} | error 2
          [{a: [1, 2]}, {a: []}, {a: 3}, {}] | {$unwind: '$a'} | [{a: 1}, {a: 2}, {a: 3}]
          [{a: [7]}, {a: []}] | {$unwind: {path: '$a', includeArrayIndex: 'i', preserveNullAndEmptyArrays: true}} | [{a: 7, i: NumberLong(0)}, {i: null}]
          [{a: 'x'}, {a: [5, 0]}, {}, {a: []}, {a: 1}] | {$sort: {a: 1}} | [{a: []}, {}, {a: [5, 0]}, {a: 1}, {a: 'x'}]
          [{a: 1}, {a: [0, 5]}] | {$sort: {a: -1}}, {$limit: 1} | [{a: [0, 5]}]
          [{a: [{x: 1, y: 9}, {x: 2, y: 0}]}, {a: {x: 1, y: 5}}] | {$sort: {'a.x': 1, 'a.y': 1}}, {$limit: 1} | [{a: {x: 1, y: 5}}]
          [{a: [1], b: [1]}] | {$sort: {'a.0': 1, b: 1}} | error 2
          [{a: [1], b: [1]}, {a: 2}] | {$sort: {a: 1, b: 1}}, {$match: {a: 2}} | [{a: 2}]
          [{a: null}, {}] | {$group: {_id: {k: '$a'}, n: {$sum: 1}}} | [{_id: {k: null}, n: 2}]
          [{a: 1}, {}, {a: 2.0}] | {$group: {_id: null, p: {$push: '$a'}, v: {$avg: '$a'}, l: {$min: '$a'}}} | [{_id: null, p: [1, 2.0], v: 1.5, l: 1}]
          [{a: 1}, {a: 2}, {a: 2.0}] | {$sortByCount: '$a'} | [{_id: 2, count: 2}, {_id: 1, count: 1}]
          [] | {$count: 'n'} | []
          [{a: 1}, {a: 2}] | {$facet: {n: [{$count: 'n'}], page: [{$skip: 1}]}} | [{n: [{n: 2}], page: [{a: 2}]}]
          [{k: [1, 2]}] | {$lookup: {from: 'f', localField: 'k', foreignField: 'k', as: 'k'}} | [{k: [{k: 1}, {k: [2, 3]}]}]
          [{}] | {$lookup: {from: 'f', localField: 'k', foreignField: 'k', as: 'o'}} | [{o: [{}]}]
          [{k: 2}, {k: 1}] | {$lookup: {from: 'f', let: {v: '$k'}, pipeline: [{$match: {$expr: {$eq: ['$k', '$$v']}}}], as: 'k'}} | [{k: []}, {k: [{k: 1}]}]
          [{a: 1}] | {$unionWith: {coll: 'f', pipeline: [{$limit: 1}]}} | [{a: 1}, {k: 1}]
          [] | {$bucketAuto: {}} | error 40324
          """)
  void stages(String documents, String stages, String results) {
    Pipeline pipeline =
        new Pipeline(
            context(),
            (name, selection) ->
                selection.among(
                    value(name.equals("c") ? documents : FOREIGN).asArray().stream()
                        .map(BsonValue::asDocument)));
    assertResult(
        results,
        () -> {
          try (Stream<BsonDocument> found =
              pipeline.run("c", value("[" + stages + "]").asArray())) {
            return Values.of(found.toList());
          }
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {} | {a: {$slice: -1}, b: 0} | {_id: 1, a: [3]}
          {} | {a: {$slice: [1, 1]}, _id: 0, b: 0} | {a: [2]}
          {} | {b: {$elemMatch: {x: 2}}} | {_id: 1, b: [{x: 2}]}
          {} | {b: {$elemMatch: {x: 3}}} | {_id: 1}
          {'b.x': 2} | {'b.$': 1} | {_id: 1, b: [{x: 2}]}
          {_id: 1} | {'a.$': 1} | error 2
          {} | {b: 1, 'b.x': 1} | error 2
          """)
  void projectionsOfFind(String filter, String projection, String result) {
    BsonDocument document = BsonDocument.parse("{_id: 1, a: [1, 2, 3], b: [{x: 1}, {x: 2}]}");
    assertResult(
        result,
        () ->
            Projection.of(value(projection).asDocument(), value(filter).asDocument(), context())
                .apply(document));
  }
}
