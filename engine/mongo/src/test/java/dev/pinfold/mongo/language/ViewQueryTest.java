package dev.pinfold.mongo.language;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/// Moving a query's conditions, sort and limit into a view's pipeline never changes the result.
final class ViewQueryTest {
  private static final List<String> STAGES =
      List.of(
          "{$match: {b: {$ne: 0}}}",
          "{$sort: {b: -1, _id: 1}}",
          "{$set: {a: '$b'}}",
          "{$set: {'o.x': 1}}",
          "{$unset: 'a'}",
          "{$unset: ['o.x']}",
          "{$project: {a: 1, t: 1}}",
          "{$project: {_id: 0}}",
          "{$project: {b: 0}}",
          "{$project: {o: {x: 0}}}",
          "{$project: {_id: '$a', b: true}}",
          "{$unwind: '$t'}",
          "{$unwind: {path: '$t', includeArrayIndex: 'a'}}",
          "{$limit: 12}",
          "{$skip: 3}",
          "{$match: {a: {$gt: 0}, 'o.x': {$ne: 1}}}",
          "{$match: {t: 1, $expr: {$ne: ['$a', '$b']}}}",
          "{$sort: {a: 1}}",
          "{$unionWith: {coll: 'c', pipeline: [{$limit: 2}]}}",
          "{$lookup: {from: 'c', pipeline: [{$limit: 1}], as: 'o'}}");
  private static final List<String> FILTERS =
      List.of(
          "{}",
          "{a: 1}",
          "{a: null, b: {$gt: 0}}",
          "{t: {$ne: 1}}",
          "{'o.x': 1}",
          "{_id: {$lt: 2}}",
          "{$or: [{a: 2}, {b: 1}]}",
          "{$nor: [{}]}",
          "{$expr: {$eq: ['$a', '$b']}}");
  private static final List<String> SORTS = List.of("{}", "{a: -1}", "{t: 1, b: 1}", "{'o.x': -1}");

  private final Context context =
      Context.of(
          Collation.SIMPLE,
          new BsonDocument(),
          Instant.EPOCH,
          new MemoryBudget(new MemoryPool(1 << 30), "a"));

  private static BsonDocument any(List<String> choices, Random random) {
    return BsonDocument.parse(choices.get(random.nextInt(choices.size())));
  }

  @Test
  void resultsAreThoseOfTheQueryOnTheViewsOutput() {
    Random random = new Random(1);
    List<BsonDocument> all =
        IntStream.range(0, 20)
            .mapToObj(id ->
                Values.document(
                    "_id",
                    id,
                    "a",
                    random.nextInt(3),
                    "b",
                    random.nextInt(3),
                    "t",
                    List.of(random.nextInt(3), random.nextInt(3)),
                    "o",
                    Values.document("x", random.nextInt(3))))
            .toList();
    Pipeline pipeline = new Pipeline(context, (_, selection) -> selection.among(all.stream()));
    for (int i = 0; i < 1_500; i++) {
      List<BsonValue> view =
          Stream.<BsonValue>generate(() -> any(STAGES, random)).limit(random.nextInt(5)).toList();
      Selection query =
          new Selection(
              any(FILTERS, random),
              any(SORTS, random),
              random.nextBoolean() ? 3 : Selection.ALL,
              context);
      List<BsonDocument> inGivenOrder = pipeline.compile(view).apply(all.stream()).toList();
      assertEquals(inGivenOrder, pipeline.run("c", view).toList(), view::toString);
      assertEquals(
          query.among(inGivenOrder.stream()).limit(query.wanted()).toList(),
          pipeline.run("c", ViewQuery.stages(view, query)).toList(),
          () -> view + " " + query.filter() + " " + query.sort());
    }
  }
}
