package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.mongo.language.TextQuery;
import dev.pinfold.mongo.values.MemoryBudget;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the ids of the documents that have a term of a query from a [TextIndex], in descending
/// order of their scores. It reads no documents.
///
/// Not thread-safe.
final class TextScan implements AutoCloseable {
  private static final int HIT_BYTES = 2 * MemoryBudget.FIELD_BYTES;

  record Hit(String id, double score) {}

  private final List<IndexScan> ranges;
  private final MemoryBudget memory;
  private @Nullable IndexCursor single;
  private @Nullable Iterator<Hit> sorted;
  private long reserved;

  /// @param entries the entries with the query's prefix
  TextScan(IndexScan entries, TextQuery query, MemoryBudget memory) {
    this.ranges =
        query.indexedTerms().stream().map(term -> entries.equal(term).descending()).toList();
    this.memory = memory;
  }

  @Nullable Hit next() {
    Operation.progress(Operation.STEP);
    if (ranges.size() == 1) {
      single = single == null ? ranges.getFirst().open() : single;
      return single.next() ? new Hit(single.id(), TextIndex.score(single)) : null;
    }
    sorted = sorted == null ? all() : sorted;
    return sorted.hasNext() ? sorted.next() : null;
  }

  private Iterator<Hit> all() {
    Map<String, Double> scores = new LinkedHashMap<>();
    for (IndexScan range : ranges) {
      Operation.check();
      try (IndexCursor entries = range.open()) {
        while (entries.next()) {
          Operation.progress(Operation.STEP);
          String id = entries.id();
          if (!scores.containsKey(id)) {
            memory.reserve(HIT_BYTES + id.length());
            reserved += HIT_BYTES + id.length();
          }
          scores.merge(id, TextIndex.score(entries), Double::sum);
        }
      }
    }
    return scores.entrySet().stream()
        .map(each -> new Hit(each.getKey(), each.getValue()))
        .sorted(Comparator.comparingDouble(Hit::score).reversed())
        .toList()
        .iterator();
  }

  @Override
  public void close() {
    if (single != null) {
      single.close();
    }
    sorted = null;
    memory.release(reserved);
    reserved = 0;
  }
}
