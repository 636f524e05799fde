package dev.pinfold.shards.leader;

import dev.pinfold.documents.Access;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.documents.query.QueryCodec;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Reply;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes a transaction's operations on one shard.
///
/// @param slots the slots that the shard owned when the transaction began
record Operations(ShardDatabase shard, ShardDatabase.Participant transaction, Slots slots) {
  private static final Reply.Done NOTHING = new Reply.Done(null, 0);

  private static Reply.Done yes(boolean is) {
    return new Reply.Done(null, is ? 1 : 0);
  }

  Reply.Done apply(Operation operation) {
    return switch (operation) {
      case Operation.Acquire acquire -> {
        transaction.acquire(acquire.accesses().stream().map(Operations::declared).toList());
        yield NOTHING;
      }
      case Operation.Add add -> {
        add.deltas()
            .forEach(
                (counter, delta) -> transaction.add(CounterShare.of(counter, slots.from()), delta));
        yield NOTHING;
      }
      case Operation.OnCollection on -> apply(CollectionInfo.stored(on.collection()), on);
    };
  }

  private static Access.Declared declared(Operation.Wanted wanted) {
    String collection = CollectionInfo.stored(wanted.collection());
    return wanted.query() == null
        ? new Access.ToPath(collection, wanted.id(), Path.parse(wanted.path()), wanted.writes())
        : new Access.ToMatches(collection, QueryCodec.decode(wanted.query()).filter());
  }

  private Reply.Done apply(String collection, Operation.OnCollection operation) {
    return switch (operation) {
      case Operation.Fetch fetch ->
          new Reply.Done(
              fetch.path() == null
                  ? portable(transaction.read(collection, fetch.id()))
                  : transaction.get(collection, fetch.id(), Path.parse(fetch.path())),
              0);
      case Operation.Put put when put.insert() -> {
        transaction.insert(collection, put.id(), put.json());
        yield yes(true);
      }
      case Operation.Put put -> yes(transaction.put(collection, put.id(), put.json()));
      case Operation.PutAll all -> putAll(collection, all.documents());
      case Operation.Delete delete -> yes(transaction.delete(collection, delete.id()));
      case Operation.SetPart set -> {
        transaction.set(collection, set.id(), Path.parse(set.path()), set.json());
        yield NOTHING;
      }
      case Operation.RemovePart remove ->
          yes(transaction.remove(collection, remove.id(), Path.parse(remove.path())));
      case Operation.InsertElement insert ->
          new Reply.Done(
              null,
              transaction.insertElement(
                  collection,
                  insert.id(),
                  Path.parse(insert.path()),
                  insert.position(),
                  insert.json()));
      case Operation.LockColumns lock -> {
        transaction.lockColumns(collection, QueryCodec.decode(lock.query()));
        yield NOTHING;
      }
      case Operation.LockDocuments lock -> {
        transaction.lockDocuments(collection, Set.copyOf(lock.ids()), lock.update());
        yield NOTHING;
      }
      case Operation.RequireUnique unique -> {
        unique
            .values()
            .forEach(
                given ->
                    transaction
                        .held()
                        .requireUnique(shard.engine().collection(collection), given, slots::has));
        yield NOTHING;
      }
    };
  }

  static byte @Nullable [] portable(@Nullable ValueReader document) {
    return document == null ? null : document.portable();
  }

  private Reply.Done putAll(String collection, Map<String, byte[]> documents) {
    transaction.lockDocuments(collection, documents.keySet(), true);
    long inserted = 0;
    for (Map.Entry<String, byte[]> each : documents.entrySet()) {
      inserted +=
          transaction
                  .held()
                  .transaction()
                  .copy(
                      shard.engine().collection(collection),
                      each.getKey(),
                      Portable.reader(each.getValue()))
              ? 1
              : 0;
    }
    return new Reply.Done(null, inserted);
  }
}
