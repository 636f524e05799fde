package dev.pinfold.documents.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.storage.Table;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The [Consensus] of a read-only replica, which rejects all proposals. It also updates the
/// engine's in-memory state as journal entries are applied to the store.
///
/// Used by the thread that applies entries, concurrently with readers.
public final class Following implements Consensus {

  /// Applies an entry. Schema nodes are known before a document uses them, and an index is read
  /// only while it is whole.
  ///
  /// @param write puts it into the engine's store
  public static void apply(Engine engine, JournalEntry entry, Runnable write) {
    Set<CollectionState> reindexed = new HashSet<>();
    entry.forEach(Table.CATALOG, (key, value) -> learn(engine, key, value, reindexed));
    write.run();
    reindexed.forEach(engine::loadIndexes);
    entry.forEach(Table.CHANGES, (_, change) -> count(engine, Objects.requireNonNull(change)));
    if (entry.envelope().kind() == Envelope.Kind.COMMITS) {
      engine.committer().reached(entry.envelope().last());
    }
  }

  private static void learn(
      Engine engine, byte[] key, byte @Nullable [] value, Set<CollectionState> reindexed) {
    if (key.length < 1 + Integer.BYTES || key[0] > Catalog.KEY_INDEX) {
      return;
    }
    ByteBuffer numbers = ByteBuffer.wrap(key).position(1);
    int id = numbers.getInt();
    CollectionState collection = engine.numbered(id);
    if (key[0] == Catalog.KEY_COLLECTION && value != null) {
      name(engine, id, collection, new String(value, UTF_8));
    } else if (collection == null) {
      // It was dropped before anything of it was written.
      return;
    } else if (key[0] == Catalog.KEY_DROPPED) {
      collection.drop();
      engine.replace(collection, null);
    } else if (key[0] == Catalog.KEY_NODE && value != null) {
      collection.schema().restore(numbers.getInt(), value);
    } else if (key[0] == Catalog.KEY_INDEX) {
      int index = numbers.getInt();
      collection.indexes(
          collection.maintainedIndexes(),
          collection.readableIndexes().stream().filter(other -> other.id() != index).toList());
      reindexed.add(collection);
    }
  }

  private static void name(Engine engine, int id, @Nullable CollectionState known, String name) {
    if (known == null) {
      engine.register(new CollectionState(id, name, engine.emptySchema(name), true));
    } else if (!known.name().equals(name)) {
      engine.replace(known, null);
      known.rename(name);
      engine.register(known);
    }
  }

  private static void count(Engine engine, byte[] change) {
    ChangeRecord.readCounts(
        change,
        (id, code, sign) -> {
          CollectionState collection = engine.numbered(id);
          if (collection != null) {
            collection.schema().apply(code, sign);
          }
        });
  }

  static ProblemException refusal() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.NOT_LEADER,
            "this replica is read-only; run transactions on the leader"));
  }

  @Override
  public CompletableFuture<?> propose(byte[] entry) {
    throw refusal();
  }

  @Override
  public int underWayMax() {
    return 1;
  }

  @Override
  public int format() {
    return 0;
  }
}
