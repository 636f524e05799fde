package dev.pinfold.mongo.language;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.time.Instant;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.junit.jupiter.api.Assertions;

/// Helpers for tables of cases that are written in the syntax of MongoDB's shell.
final class Cases {
  private static final JsonWriterSettings TYPED =
      JsonWriterSettings.builder().outputMode(JsonMode.SHELL).build();

  private Cases() {}

  static BsonValue value(String text) {
    return BsonDocument.parse("{v: " + text + "}").get("v");
  }

  static Context context() {
    return context("{}");
  }

  static Context context(String collation) {
    return Context.of(
        Collation.parse(BsonDocument.parse(collation)),
        new BsonDocument(),
        Instant.parse("2026-01-31T10:00:00Z"),
        new MemoryBudget(new MemoryPool(64 << 20), ""));
  }

  /// Compares a result, including types and field order.
  ///
  /// @param expected a value, `missing`, or `error` and a code
  static void assertResult(String expected, Supplier<? extends BsonValue> work) {
    String actual;
    try {
      actual = text(work.get());
    } catch (RuntimeException e) {
      actual = "error " + CommandException.of(e).code().number();
    }
    Assertions.assertEquals(
        expected.startsWith("error") || expected.equals("missing")
            ? expected
            : text(value(expected)),
        actual);
  }

  private static String text(BsonValue value) {
    return Values.isMissing(value) ? "missing" : new BsonDocument("v", value).toJson(TYPED);
  }
}
