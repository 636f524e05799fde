package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.ComputedKeys;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.documents.value.ValueType;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// Computes index entries by MongoDB's rules for the engine, which calls it on every write to such
/// an index, from any interface.
public final class IndexKeys implements ComputedKeys {
  /// The heap that a byte of an indexed value takes while it is decoded and encoded.
  private static final long KEY_FACTOR = 6;

  @Override
  public String name() {
    return KeyPattern.FUNCTION;
  }

  @Override
  public Stream<List<String>> entries(ComputedIndex index, ValueReader document) {
    return compute(index, document, sources -> KeyPattern.of(index).entries(sources).stream());
  }

  /// Decodes the fields that an index reads, and passes them to a function.
  static Stream<List<String>> compute(
      ComputedIndex index,
      ValueReader document,
      Function<BsonDocument, Stream<List<String>>> entries) {
    Operation operation = Operation.current();
    long reserved = 0;
    try {
      BsonDocument sources = new BsonDocument();
      if (document.type() == ValueType.OBJECT) {
        for (ValueReader field = document.children(); field.next(); ) {
          String name = field.name();
          if (index.sources().contains(name)
              || index.sources().contains(ComputedIndex.ALL_FIELDS)) {
            long bytes =
                KEY_FACTOR * field.size() + StoredJson.count(field) * MemoryBudget.FIELD_BYTES;
            operation.reserve(bytes);
            reserved += bytes;
            sources.put(name.equals(Ids.MEMBER) ? "_id" : name, StoredJson.decode(field));
          }
        }
      }
      return entries.apply(sources);
    } catch (CommandException e) {
      // The engine and the shards expect a problem for a document that an index rejects.
      throw switch (e.code()) {
        case CANNOT_INDEX_PARALLEL_ARRAYS ->
            new ProblemException(
                Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.INDEX_PARALLEL_ARRAYS,
                    "cannot index a document that has different arrays on two paths of an index"),
                e);
        case BAD_VALUE, CANNOT_BUILD_INDEX_KEYS, LANGUAGE_NOT_A_STRING, LANGUAGE_UNSUPPORTED ->
            new ProblemException(
                Problem.of(
                        Problem.Kind.INVALID,
                        ErrorCodes.INVALID_INDEX,
                        "cannot index a document: " + e.getMessage())
                    .with("mongodb_code", e.code().name()),
                e);
        default -> e;
      };
    } finally {
      operation.release(reserved);
    }
  }
}
