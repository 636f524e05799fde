package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.ComputedKeys;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.mongo.language.TextFields;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.stream.Stream;

/// Computes the entries of a [TextIndex] for the engine, which calls it on every write to such an
/// index, from any interface.
public final class TextKeys implements ComputedKeys {
  /// The heap that a term takes until its entry is built, and the fewest bytes of a distinct word.
  private static final long TERM_BYTES = 400;

  private static final int WORD_BYTES = 4;

  @Override
  public String name() {
    return TextIndex.FUNCTION;
  }

  @Override
  public int entriesMax() {
    return TextFields.TERMS_MAX;
  }

  @Override
  public Stream<List<String>> entries(ComputedIndex index, ValueReader document) {
    return IndexKeys.compute(
        index,
        document,
        sources -> {
          long bytes =
              TERM_BYTES * Math.min(TextFields.TERMS_MAX, Values.size(sources) / WORD_BYTES);
          Operation operation = Operation.current();
          operation.reserve(bytes);
          try {
            return TextIndex.of("", index).entries(sources);
          } finally {
            operation.release(bytes);
          }
        });
  }
}
