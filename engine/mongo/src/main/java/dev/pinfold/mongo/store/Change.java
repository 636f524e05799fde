package dev.pinfold.mongo.store;

import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Objects;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A document before and after a write. A null means that the document does not exist.
public record Change(
    @Nullable BsonDocument before, @Nullable BsonDocument after, boolean replaces) {
  /// A subdocument with a longer path is reported whole, because each of its fields would repeat
  /// the path.
  private static final int PREFIX_CHARS_MAX = 256;

  public boolean isNone() {
    return (before == null || after == null)
        ? Objects.equals(before, after)
        : !replaces && Collation.areIdentical(before, after);
  }

  /// Returns the change stream event, without its resume token.
  BsonDocument event(Namespace namespace, boolean withImages) {
    BsonDocument event =
        Values.document(
            "ns",
            namespace.toDocument(),
            "documentKey",
            Values.document("_id", Ids.of(Objects.requireNonNull(after == null ? before : after))));
    if (withImages && before != null) {
      event.putAll(Values.document("before", before, "after", replaces ? null : after));
    }
    if (after == null) {
      return event.append("operationType", Values.of("delete"));
    }
    if (before == null || replaces) {
      return event
          .append("operationType", Values.of(before == null ? "insert" : "replace"))
          .append("fullDocument", after);
    }
    BsonDocument description =
        Values.document(
            "updatedFields",
            new BsonDocument(),
            "removedFields",
            List.of(),
            "truncatedArrays",
            List.of());
    describe("", before, after, description);
    return event
        .append("operationType", Values.of("update"))
        .append("updateDescription", description);
  }

  private static void describe(
      String prefix, BsonDocument from, BsonDocument to, BsonDocument description) {
    from.keySet().stream()
        .filter(name -> !to.containsKey(name))
        .forEach(name -> description.getArray("removedFields").add(Values.of(prefix + name)));
    to.forEach(
        (name, value) -> {
          BsonValue old = from.get(name, Values.MISSING);
          if (old.isDocument()
              && value.isDocument()
              && prefix.length() + name.length() < PREFIX_CHARS_MAX) {
            describe(prefix + name + ".", old.asDocument(), value.asDocument(), description);
          } else if (!Collation.areIdentical(old, value)) {
            description.getDocument("updatedFields").put(prefix + name, value);
          }
        });
  }
}
