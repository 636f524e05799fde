package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// The `$unwind` stage. It avoids `flatMap`, whose iterator would buffer all output of one input.
record Unwinding(Fields given, Context context) implements Pipeline.Stage {
  @Override
  public Stream<BsonDocument> apply(Stream<BsonDocument> documents) {
    Code.FAILED_TO_PARSE.unless(
        given.text("path").startsWith("$"), "the path of $unwind must start with $");
    List<String> path = Values.path(given.text("path").substring(1));
    Iterator<BsonDocument> source = documents.iterator();
    AtomicReference<Iterator<BsonDocument>> made =
        new AtomicReference<>(Collections.emptyIterator());
    AtomicLong held = new AtomicLong();
    return LazyStreams.stream(
        () -> {
          Operation.progress(Operation.STEP);
          Iterator<BsonDocument> some = Objects.requireNonNull(made.get());
          while (!some.hasNext() && source.hasNext()) {
            context.memory().release(held.getAndSet(0));
            BsonDocument document = source.next();
            held.set(MemoryBudget.sizeOf(document));
            context.memory().reserve(held.get());
            some = unwound(document, path).map(each -> Scored.inherit(document, each)).iterator();
            made.set(some);
          }
          if (some.hasNext()) {
            return some.next();
          }
          context.memory().release(held.getAndSet(0));
          return null;
        });
  }

  private Stream<BsonDocument> unwound(BsonDocument document, List<String> path) {
    BsonValue value = Values.at(document, path);
    if (value instanceof BsonArray array && !array.isEmpty()) {
      return IntStream.range(0, array.size())
          .mapToObj(at -> numbered(Values.with(document, path, array.get(at)), new BsonInt64(at)));
    }
    if ((value.isArray() || Values.isNothing(value)) && !given.flag("preserveNullAndEmptyArrays")) {
      return Stream.empty();
    }
    return Stream.of(
        numbered(
            value.isArray() ? Values.with(document, path, Values.MISSING) : document,
            BsonNull.VALUE));
  }

  private BsonDocument numbered(BsonDocument document, BsonValue position) {
    return given.has("includeArrayIndex")
        ? Values.with(document, Values.path(given.text("includeArrayIndex")), position)
        : document;
  }
}
