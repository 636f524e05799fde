package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SipHash;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Enforces unique indexes for a transaction.
///
/// A transaction that writes indexed values locks those values until it commits. If two
/// transactions write the same values, the second therefore sees the first one's entry. The lock is
/// a document lock in a virtual collection that represents the index, so the proof of the lock
/// protocol covers it.
///
/// Removing values takes no lock. The entry exists until the removal commits, and a concurrent
/// writer of those values is rejected as if it had run first.
///
/// Not thread-safe.
public final class UniqueValues {

  /// Set in the number of a collection that stands for an index. Real ones are below, so their
  /// locks precede.
  private static final int INDEX = 1 << 31;

  private final Engine engine;
  private final TransactionLocks locks;
  private final List<Given> given = new ArrayList<>(0);

  /// Values that a document is given in a unique index.
  ///
  /// @param id that of the index
  /// @param document its id
  public record Given(
      int id, String name, int fields, List<String> paths, byte[] values, String document) {}

  UniqueValues(Engine engine, TransactionLocks locks) {
    this.engine = engine;
    this.locks = locks;
  }

  /// Returns whether the problem is a unique index violation.
  public static boolean isDuplicate(ProblemException e) {
    return e.problem().code().equals(ErrorCodes.DUPLICATE_VALUE);
  }

  /// The name of what stands for an index among locks; null if `collection` is a real one.
  static @Nullable String describe(int collection) {
    return collection >= 0 ? null : "values of index " + (collection & ~INDEX);
  }

  /// Locks values for a document that is given them.
  ///
  /// @param writes the entries that the transaction writes, this one too
  /// @throws ProblemException `duplicate_value`
  void require(IndexDefinition index, byte[] values, byte[] document, IndexWrites writes) {
    Given one =
        new Given(
            index.id(),
            index.name(),
            index.fields(),
            index.sources().stream().map(Object::toString).toList(),
            values,
            Keys.id(document));
    if (engine.isShard()) {
      given.add(one);
    } else {
      require(one, writes, _ -> true);
    }
  }

  /// Takes the values that documents of a shard were given since the last call. Each is to be
  /// required of all shards.
  List<Given> takeGiven() {
    List<Given> taken = List.copyOf(given);
    given.clear();
    return taken;
  }

  /// @param counts whether a document in a slot does
  void require(Given index, IndexWrites writes, IntPredicate counts) {
    byte[] values = index.values();
    // Few values have the same hash, and those only wait for each other.
    String hash = Long.toHexString(SipHash.hash(0, 0, values, 0, values.length));
    locks.lock(
        LockPlan.of(
            new LockRequest.WriteDocument(
                INDEX | index.id(), hash.getBytes(StandardCharsets.US_ASCII))));
    byte[] from = IndexEntry.startOf(index.id(), values);
    byte[] to = Keys.after(from);
    try (RecordCursor entries =
        writes.over(engine.store().scan(Table.INDEXES, from, to), from, to, false)) {
      while (entries.next()) {
        String other = IndexEntry.documentId(entries.key(), index.fields());
        if (!other.equals(index.document())
            && counts.test(Keys.slotAt(entries.key(), from.length))) {
          throw duplicate(index.name(), index.paths(), other);
        }
      }
    }
  }

  /// The refusal of values that the document `other` has.
  public static ProblemException duplicate(String index, List<String> paths, String other) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.DUPLICATE_VALUE,
                "document \""
                    + other
                    + "\" has the same "
                    + String.join(", ", paths)
                    + ", and the index "
                    + index
                    + " is unique")
            .with("index", index)
            .with("document", other));
  }
}
