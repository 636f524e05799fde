package dev.pinfold.mongo.store;

import dev.pinfold.documents.Access;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A multi-command transaction with MongoDB's snapshot isolation. It reads from one view and
/// buffers its writes in memory, so an unresponsive client holds no locks. The commit is one engine
/// transaction, which fails on a write conflict.
public final class Transaction implements Workspace, AutoCloseable {
  private static final BsonDocument BY_ID = Values.document("_id", 1);

  /// The estimated heap size of a transaction, and of a write, without their documents.
  private static final int TRANSACTION_BYTES = 4 << 10;

  private static final int WRITE_BYTES = 1 << 10;

  private final Store store;

  private final MemoryBudget memory;
  /// Null on shards, which check unique indexes only at the commit.
  private final @Nullable UniqueKeys unique;

  private final boolean wide;

  /// On shards, the first read takes the snapshot.
  private @Nullable Snapshot snapshot;

  private @Nullable String receiptTag;
  private boolean outgrewTag;

  private final Map<Namespace, Map<String, Change>> written = new LinkedHashMap<>();

  /// The change event of each write, in order.
  private final List<Supplier<BsonDocument>> events = new ArrayList<>();

  /// The document versions that events refer to. They stay in memory after a later write.
  private final Set<BsonValue> inEvents = Collections.newSetFromMap(new IdentityHashMap<>());

  /// @param wide whether to take a snapshot of all shards even if the first read has a hash tag
  public Transaction(Store store, MemoryBudget memory, boolean wide) {
    memory.reserve(TRANSACTION_BYTES);
    this.store = store;
    this.memory = memory;
    this.wide = wide;
    this.unique =
        store.database.isSharded() ? null : new UniqueKeys(store, snapshot(() -> null), memory);
  }

  /// Returns the snapshot, and takes it if this is the first read.
  ///
  /// @param readTag returns the hash tag of the read, or null
  private Snapshot snapshot(Supplier<@Nullable String> readTag) {
    if (snapshot == null) {
      Database database = store.database;
      String tag = readTag.get();
      receiptTag = tag != null && store.receipts().enableCommitsByTag(tag) ? tag : null;
      ReadView view =
          tag != null && !wide && database instanceof ShardIsolation shards
              ? shards.tagView(tag, () -> outgrewTag = true)
              : database.readView();
      snapshot = new Snapshot(view, store.catalog(), database.isSharded());
    }
    return snapshot;
  }

  /// Returns whether the transaction has read, after which [#receiptTag] does not change.
  public boolean hasRead() {
    return snapshot != null;
  }

  /// Returns the hash tag with which the receipt is stored, or null.
  public @Nullable String receiptTag() {
    return receiptTag;
  }

  /// Returns whether the transaction failed because it could not extend its snapshot beyond its
  /// hash tag.
  public boolean outgrewTag() {
    return outgrewTag;
  }

  private @Nullable BsonDocument get(Namespace namespace, String key) {
    Change own = written.getOrDefault(namespace, Map.of()).get(key);
    return own == null ? snapshot(() -> HashTags.of(key)).get(namespace, key) : own.after();
  }

  @Override
  public Stream<BsonDocument> find(Namespace namespace, Selection selection) {
    Snapshot stored = snapshot(() -> IdConditions.tag(selection.filter()));
    List<BsonValue> ids = Pushdown.ids(selection);
    if (ids != null) {
      return selection.among(Snapshot.ofIds(ids, key -> get(namespace, key)));
    }
    Map<String, Change> current = written.getOrDefault(namespace, Map.of());
    selection.context().memory().reserve((long) current.size() * MemoryBudget.FIELD_BYTES / 2);
    Map<String, Change> own = new HashMap<>(current);
    if (own.isEmpty()) {
      return stored.find(namespace, selection, _ -> {});
    }
    long wanted =
        selection.sorts()
            ? Math.max(selection.wanted(), selection.wanted() + own.size())
            : Selection.ALL;
    Stream<BsonDocument> others =
        stored
            .find(
                namespace,
                new Selection(
                    selection.filter(),
                    selection.sort(),
                    wanted,
                    selection.context(),
                    document -> !own.containsKey(Ids.key(Ids.of(document)))),
                _ -> {})
            .limit(wanted);
    Stream<BsonDocument> all =
        Stream.concat(others, own.values().stream().map(Change::after).filter(Objects::nonNull));
    return (selection.sort() == null || selection.sorts()
            ? selection
            : selection.sorted(BY_ID, selection.wanted()))
        .among(all);
  }

  @Override
  public void insert(Namespace namespace, List<BsonDocument> documents) {
    store.catalog().ensure(namespace);
    for (BsonDocument document : documents) {
      String key = Ids.key(Ids.of(document));
      if (get(namespace, key) != null) {
        throw store.indexes().duplicate(namespace, Ids.INDEX, document);
      }
      write(namespace, key, new Change(null, document, true));
    }
  }

  @Override
  public @Nullable Change edit(Namespace namespace, BsonValue id, Edit edit) {
    Change change = edit.of(get(namespace, Ids.key(id)));
    if (change != null && !change.isNone()) {
      write(namespace, Ids.key(id), change);
    }
    return change;
  }

  private void write(Namespace namespace, String key, Change change) {
    memory.reserve(WRITE_BYTES);
    Map<String, Change> own = written.computeIfAbsent(namespace, _ -> new LinkedHashMap<>());
    Change earlier = own.get(key);
    own.put(
        key,
        earlier == null
            ? change
            : new Change(
                earlier.before(), change.after(), earlier.replaces() || change.replaces()));
    if (earlier == null) {
      Code.WRITE_CONFLICT.unless(
          store.claims.putIfAbsent(List.of(namespace.stored(), key), this) == null,
          "write conflict with another transaction: retry the transaction");
      requireUnchanged(namespace, key, change);
      Optional.ofNullable(change.before()).ifPresent(memory::hold);
    } else if (!inEvents.contains(earlier.after())) {
      Optional.ofNullable(earlier.after()).ifPresent(memory::release);
    }
    BsonDocument after = change.after();
    if (after != null) {
      memory.hold(after);
    }
    if (unique != null && store.catalog().has(namespace)) {
      if (after != null) {
        new ParallelArrays(store.catalog(), namespace).check(change.before(), after);
      }
      unique.write(namespace, key, change, own.keySet());
    }
    BsonDocument event = store.event(namespace, change);
    events.add(() -> event);
    memory.hold(event.get("updateDescription", Values.MISSING));
    Stream.of("fullDocument", "after")
        .filter(event::containsKey)
        .map(event::get)
        .forEach(inEvents::add);
  }

  private void requireUnchanged(Namespace namespace, String key, Change change) {
    Code.WRITE_CONFLICT.unless(
        new Change(change.before(), store.get(namespace, key), false).isNone(),
        "a document has changed since the transaction began: retry the transaction");
  }

  public void commit(Store.@Nullable Receipt receipt) {
    // The engine buffers its own copy of the writes.
    memory.reserve(memory.held() / 2);
    Access access = store.database.access();
    written.forEach(
        (namespace, own) -> {
          Code.WRITE_CONFLICT.unless(
              store.catalog().has(namespace), "a collection was dropped: retry the transaction");
          own.keySet().forEach(key -> access.writes(namespace.stored(), key));
        });
    store.commit(
        access,
        Durability.SYNCED,
        receipt,
        () -> null,
        transaction -> {
          written.forEach(
              (namespace, own) -> {
                own.forEach((key, change) -> requireUnchanged(namespace, key, change));
                List<Map.Entry<String, Change>> changed =
                    own.entrySet().stream().filter(each -> !each.getValue().isNone()).toList();
                // Delete documents first, so that they can swap unique values. On shards, writing a
                // value again would need all shards, so a document that keeps its values stays.
                changed.stream()
                    .filter(each -> mayReleaseUniqueValues(namespace, each.getValue()))
                    .forEach(each -> transaction.delete(namespace.stored(), each.getKey()));
                for (Map.Entry<String, Change> each : changed) {
                  store.write(
                      transaction,
                      namespace,
                      each.getKey(),
                      each.getValue(),
                      AutoCommitWorkspace.WHOLE);
                }
              });
          return events;
        });
  }

  private boolean mayReleaseUniqueValues(Namespace namespace, Change change) {
    BsonDocument before = change.before();
    BsonDocument after = change.after();
    if (before == null || after == null) {
      return before != null;
    }
    Set<Path.Segment> changed =
        Stream.concat(before.keySet().stream(), after.keySet().stream())
            .filter(
                name ->
                    !Collation.areIdentical(
                        before.get(name, Values.MISSING), after.get(name, Values.MISSING)))
            .map(name -> Ids.path(List.of(name)).segments().getFirst())
            .collect(Collectors.toSet());
    Collection collection = store.catalog().require(namespace);
    return collection.indexes().stream()
        .filter(index -> collection.rule(index).unique())
        .flatMap(index -> index.sources().stream())
        .map(Path::segments)
        .anyMatch(
            path ->
                path.isEmpty()
                    || !(path.getFirst() instanceof Path.Name)
                    || changed.contains(path.getFirst()));
  }

  @Override
  public void close() {
    written.forEach(
        (namespace, own) ->
            own.keySet()
                .forEach(key -> store.claims.remove(List.of(namespace.stored(), key), this)));
    if (snapshot != null) {
      snapshot.close();
    }
    memory.close();
  }
}
