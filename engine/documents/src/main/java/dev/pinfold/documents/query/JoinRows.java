package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Results of a join, in the order of the left side.
///
/// An index nested-loop join costs a few seeks for each left document; so does a join on the right
/// side's ids, which needs no index. A hash join reads the right side once, and holds up to
/// [#HASHED_MAX] documents of it, within its memory budget. The method with the lower estimate is
/// chosen; one lookup is assumed to cost as much as scanning four documents.
///
/// Used by one thread. Must be closed.
public final class JoinRows implements AutoCloseable {

  /// Maximum number of right documents in a hash join.
  public static final int HASHED_MAX = 1_000_000;

  private static final int LOOK_UP_COST = 4;

  /// The share of the heap that the documents of a hash join may take, and what one takes beside
  /// its bytes.
  private static final int HEAP_SHARE = 4;

  private static final int ROW_BYTES = 300;
  private static final int ENTRY_BYTES = 150;
  private static final long MEBIBYTE = 1 << 20;

  /// A pair of documents.
  ///
  /// @param right null for a left document without a partner
  public record Pair(Row left, @Nullable Row right) {}

  private final DocumentSource right;
  private final DocumentSource left;
  private final JoinQuery query;
  private final Rows leftRows;
  private final @Nullable IndexDefinition index;
  private final boolean byId;
  private final Map<ByteBuffer, List<Row>> table = new HashMap<>();

  /// The left document, and its partners that are still to come: read already, or by their keys.
  private @Nullable Row current;

  private boolean hasPartner;
  private Iterator<Row> hashed = List.<Row>of().iterator();
  private final ArrayDeque<byte[]> found = new ArrayDeque<>();

  private final long indexCost;
  private final long hashCost;
  private long partnersRead;
  private long given;
  private @Nullable Pair pair;

  /// Plans and starts a join.
  ///
  /// @throws ProblemException `join_too_large`, `join_no_index`
  public JoinRows(DocumentSource left, DocumentSource right, JoinQuery query) {
    this.left = left;
    this.right = right;
    this.query = query;
    this.leftRows = new Rows(left, new Query(query.left(), Sort.NONE, 0, null));
    try {
      Reach.checked(query.leftPath());
      boolean toId = Reach.checked(query.rightPath()).equals(Matcher.ID);
      IndexDefinition usable = toId ? null : usableIndex();
      long leftEstimate = leftRows.explain().estimatedRows();
      Query rightQuery = new Query(query.right(), Sort.NONE, 0, null);
      this.indexCost =
          toId
              ? leftEstimate * LOOK_UP_COST
              : usable == null
                  ? Long.MAX_VALUE
                  : leftEstimate * LOOK_UP_COST * (1 + fanOut(usable));
      this.hashCost = new Planner(right, rightQuery).plan().estimate();
      boolean byIndex =
          switch (query.method()) {
            case CHEAPEST -> indexCost < hashCost;
            case INDEX -> true;
            case HASH -> false;
          };
      if (byIndex && usable == null && !toId) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.JOIN_NO_INDEX,
                "no index of the right collection begins with the path " + query.rightPath()));
      }
      this.index = byIndex ? usable : null;
      this.byId = byIndex && toId;
      if (!byIndex) {
        hash(rightQuery);
      }
    } catch (RuntimeException e) {
      leftRows.close();
      throw e;
    }
  }

  private @Nullable IndexDefinition usableIndex() {
    if (Reach.isPositional(query.rightPath(), right::mayHaveArrays)) {
      return null;
    }
    for (IndexDefinition candidate : right.indexes()) {
      if (candidate.paths().getFirst().equals(query.rightPath()) && hasAllPartners(candidate)) {
        return candidate;
      }
    }
    return null;
  }

  /// Returns whether an index that starts with the right path has entries for every matching
  /// document. A document that lacks the path never matches, so a sparse index on that path alone
  /// is complete. An additional path may exclude documents, and the entries of a wildcard index
  /// start with the field name.
  private static boolean hasAllPartners(IndexDefinition candidate) {
    return (!candidate.sparse() || candidate.paths().size() == 1)
        && candidate.paths().stream().noneMatch(IndexDefinition::isWildcard);
  }

  /// Average number of right documents for one value, sampled from the first entries.
  private long fanOut(IndexDefinition of) {
    int entries = 0;
    int values = 0;
    byte[] last = null;
    try (RecordCursor cursor = right.entries(of, new byte[0], new byte[] {(byte) 0xFF}, false)) {
      while (entries < 100 && cursor.next()) {
        byte[] value = IndexEntry.values(cursor.key(), 1);
        if (!Arrays.equals(value, last)) {
          values++;
          last = value;
        }
        entries++;
      }
    }
    return values == 0 ? 0 : entries / values;
  }

  private void hash(Query rightQuery) {
    long bytesMax = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
    long bytes = 0;
    int rows = 0;
    try (Rows all = new Rows(right, rightQuery)) {
      while (all.next()) {
        Row row = all.row();
        bytes += ROW_BYTES + row.packed().length;
        if (++rows > HASHED_MAX || bytes > bytesMax) {
          throw tooLarge(rows > HASHED_MAX ? "" : bytesMax / MEBIBYTE + " MiB of ");
        }
        for (byte[] key : keys(row.packed(), row.id(), query.rightPath(), right.names())) {
          bytes += key.length + ENTRY_BYTES;
          table.computeIfAbsent(ByteBuffer.wrap(key), _ -> new ArrayList<>(1)).add(row);
        }
      }
    }
    partnersRead += rows;
  }

  private ProblemException tooLarge(String size) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.JOIN_TOO_LARGE,
                "the right side of the join has more than "
                    + (size.isEmpty() ? HASHED_MAX + " " : size)
                    + "documents; create an index on "
                    + query.rightPath()
                    + ", add a filter, or increase the heap size")
            .with("allowed", HASHED_MAX));
  }

  private static TreeSet<byte[]> keys(byte[] packed, String id, Path path, NodeNames names) {
    TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    if (path.equals(Matcher.ID)) {
      keys.add(OrderedKey.ofString(id));
      Long number = Matcher.number(id);
      if (number != null) {
        keys.add(OrderedKey.ofInteger(number));
      }
      return keys;
    }
    Reach.values(
        packed,
        0,
        NodeNames.ROOT,
        path,
        names,
        (pos, node) -> {
          if (pos != Reach.MISSING) {
            IndexDefinition.values(packed, pos, node, names, keys);
          }
          return false;
        });
    return keys;
  }

  /// Moves to the next pair; the first call moves to the first.
  public boolean next() {
    if (query.limit() > 0 && given >= query.limit()) {
      return false;
    }
    while (true) {
      Row row = current;
      Row partner = row == null ? null : nextPartner();
      if (row != null && (partner != null || (query.outer() && !hasPartner))) {
        hasPartner = true;
        pair = new Pair(row, partner);
        given++;
        return true;
      }
      if (!leftRows.next()) {
        return false;
      }
      current = leftRows.row();
      hasPartner = false;
      findPartners(leftRows.row());
    }
  }

  /// The current pair.
  public Pair pair() {
    Pair current = pair;
    if (current == null) {
      throw new IllegalStateException("next() has not been called");
    }
    return current;
  }

  private void findPartners(Row row) {
    if (byId) {
      for (String id : ids(row)) {
        byte[] key = keyOf(id);
        if (key != null) {
          found.add(key);
        }
      }
      return;
    }
    Set<byte[]> keys = keys(row.packed(), row.id(), query.leftPath(), left.names());
    IndexDefinition by = index;
    if (by != null) {
      look(by, keys);
      return;
    }
    Map<ByteBuffer, Row> partners = new LinkedHashMap<>();
    for (byte[] key : keys) {
      for (Row partner : table.getOrDefault(ByteBuffer.wrap(key), List.of())) {
        partners.putIfAbsent(ByteBuffer.wrap(partner.key()), partner);
      }
    }
    hashed = partners.values().iterator();
  }

  private @Nullable Row nextPartner() {
    while (!found.isEmpty()) {
      Row partner = read(found.remove());
      if (partner != null) {
        return partner;
      }
    }
    return hashed.hasNext() ? hashed.next() : null;
  }

  /// The ids that the values of a left document are, by their order.
  private TreeSet<String> ids(Row row) {
    TreeSet<String> ids = new TreeSet<>();
    if (query.leftPath().equals(Matcher.ID)) {
      ids.add(row.id());
      return ids;
    }
    byte[] b = row.packed();
    Reach.candidates(
        b,
        0,
        NodeNames.ROOT,
        query.leftPath(),
        left.names(),
        (pos, node) -> {
          if (pos != Reach.MISSING) {
            String id = Matcher.id(b, pos, node, left.names());
            if (id != null) {
              ids.add(id);
            }
          }
          return false;
        });
    return ids;
  }

  private void look(IndexDefinition by, Set<byte[]> keys) {
    Set<byte[]> documents = new TreeSet<>(Arrays::compareUnsigned);
    for (byte[] key : keys) {
      try (RecordCursor entries = right.entries(by, key, Plan.end(key), false)) {
        while (entries.next()) {
          documents.add(IndexEntry.documentKey(entries.key(), by.fields()));
          if (documents.size() > HASHED_MAX) {
            throw tooLarge("");
          }
        }
      }
    }
    found.addAll(documents);
  }

  /// The key of a document of the right side, or null if a value cannot be an id.
  private byte @Nullable [] keyOf(String id) {
    try {
      return right.keyOf(id);
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.INVALID) {
        return null;
      }
      throw e;
    }
  }

  /// The document of the right side, or null if it is not there or not wanted.
  private @Nullable Row read(byte[] documentKey) {
    byte[] packed = right.document(documentKey);
    partnersRead++;
    if (packed == null) {
      return null;
    }
    String id = right.idOf(documentKey);
    return Matcher.matches(query.right(), id, packed, right.names())
        ? new Row(documentKey, id, packed)
        : null;
  }

  /// A join plan with its estimated and actual row counts.
  ///
  /// @param method `index` or `hash`
  /// @param index the index of the right side, `_id` for its ids, or empty
  /// @param left the plan of the left side
  /// @param indexCost estimated reads of the index join, -1 if no index fits
  /// @param hashCost estimated reads of the hash join
  /// @param partnersRead right documents read
  /// @param pairs results
  public record JoinExplanation(
      String method,
      String index,
      Explanation left,
      long indexCost,
      long hashCost,
      long partnersRead,
      long pairs) {}

  public JoinExplanation explain() {
    IndexDefinition by = index;
    return new JoinExplanation(
        by == null && !byId ? "hash" : "index",
        by != null ? by.name() : byId ? "_id" : "",
        leftRows.explain(),
        indexCost == Long.MAX_VALUE ? -1 : indexCost,
        hashCost,
        partnersRead,
        given);
  }

  @Override
  public void close() {
    leftRows.close();
  }
}
