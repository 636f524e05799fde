package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.Update;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Reads and writes outside transactions. Each document change is a separate commit.
///
/// An operator update write-locks the paths that it changes and read-locks the paths in its filter.
/// Everything it depends on is then stable, so it reads the document without a lock and writes only
/// those paths. Updates of other paths run concurrently and share its fsync.
public final class AutoCommitWorkspace implements Workspace, AutoCloseable {
  static final List<List<String>> WHOLE = List.of(List.of());

  /// An update of more paths is cheaper as one write of the whole document.
  private static final int PATHS_MAX = 16;

  private static final int UNCOUNTED_BYTES_MAX = 4 << 10;

  private final Store store;
  private final Set<Snapshot> open = ConcurrentHashMap.newKeySet();
  private Store.@Nullable Receipt receipt;
  private Function<List<Change>, @Nullable BsonDocument> response = _ -> null;
  private int commits;

  /// @param receipt the retryable write's receipt, which is stored with the first commit
  public AutoCommitWorkspace(Store store, Store.@Nullable Receipt receipt) {
    this.store = store;
    this.receipt = receipt;
  }

  /// Lets the receipt answer a retry.
  ///
  /// @param response maps the changes of the first commit to the command's response, or to null if
  ///   the command is not complete with them
  public void respondWith(Function<List<Change>, @Nullable BsonDocument> response) {
    this.response = response;
  }

  @Override
  public Stream<BsonDocument> find(Namespace namespace, Selection selection) {
    List<BsonValue> ids = Pushdown.ids(selection);
    if (ids != null && ids.size() == 1) {
      return selection.among(Stream.ofNullable(store.get(namespace, Ids.key(ids.getFirst()))));
    }
    return read(snapshot -> snapshot.find(namespace, selection, _ -> {}));
  }

  private Stream<BsonDocument> read(Function<Snapshot, Stream<BsonDocument>> query) {
    Snapshot snapshot = store.forQuery();
    open.add(snapshot);
    Runnable close =
        () -> {
          open.remove(snapshot);
          snapshot.close();
        };
    try {
      return query.apply(snapshot).onClose(close);
    } catch (RuntimeException e) {
      close.run();
      throw e;
    }
  }

  /// Returns the number of matches if it can be found without reading documents.
  public OptionalLong count(Namespace namespace, Selection selection) {
    try (Snapshot snapshot = store.forQuery()) {
      return snapshot.count(namespace, selection);
    }
  }

  /// Returns matches that together contain every value that any match has at a path. The caller
  /// must close the stream.
  public Stream<BsonDocument> withEachValue(Namespace namespace, String path, Selection selection) {
    return read(snapshot -> snapshot.withEachValue(namespace, path, selection));
  }

  @Override
  public void insert(Namespace namespace, List<BsonDocument> documents) {
    store.catalog().ensure(namespace);
    List<String> keys = documents.stream().map(Ids::of).map(Ids::key).toList();
    Access access = store.database.access();
    keys.forEach(key -> access.writes(namespace.stored(), key));
    List<Change> changes =
        documents.stream().map(document -> new Change(null, document, false)).toList();
    commit(
        access,
        () -> changes,
        transaction -> {
          List<Supplier<BsonDocument>> made = new ArrayList<>();
          for (int i = 0; i < keys.size(); i++) {
            Change change = changes.get(i);
            store.write(transaction, namespace, keys.get(i), change, WHOLE);
            made.add(() -> store.event(namespace, change));
          }
          return made;
        });
  }

  @Override
  public @Nullable Change edit(Namespace namespace, BsonValue id, Edit edit) {
    if (!store.catalog().has(namespace)) {
      return null;
    }
    String key = Ids.key(id);
    Update update = edit.update();
    List<List<String>> paths =
        update == null || edit.check() != null || !isByPaths(namespace, update.written())
            ? WHOLE
            : update.written();
    Access access = store.database.access();
    paths.forEach(path -> access.writes(namespace.stored(), key, Ids.path(path)));
    if (update != null && !paths.equals(WHOLE)) {
      update.read().stream()
          .filter(path -> !path.equals(List.of("_id")))
          .forEach(path -> access.reads(namespace.stored(), key, Ids.path(path)));
    }
    AtomicReference<@Nullable Change> made = new AtomicReference<>();
    commit(
        access,
        () -> Stream.ofNullable(made.get()).toList(),
        transaction -> {
          Change change = edit.of(store.get(namespace, key));
          made.set(change);
          if (change == null || change.isNone()) {
            return List.of();
          }
          requireFitting(change.after());
          store.write(transaction, namespace, key, change, paths);
          return List.of(() -> store.event(namespace, change));
        });
    return made.get();
  }

  /// Returns whether the paths can be written one by one. A compound index on several of them must
  /// not see the intermediate state.
  private boolean isByPaths(Namespace namespace, List<List<String>> paths) {
    if (paths.size() == 1) {
      return true;
    }
    List<Path.Segment> members =
        paths.stream().flatMap(path -> Ids.path(path).segments().stream().limit(1)).toList();
    return !paths.isEmpty()
        && paths.size() <= PATHS_MAX
        && store.catalog().require(namespace).indexes().stream()
            .noneMatch(index ->
                index.sources().contains(Path.ROOT)
                    || index.sources().stream()
                            .mapToLong(path ->
                                ComputedIndex.of(index) == null
                                    ? (members.contains(path.segments().getFirst()) ? 1 : 0)
                                    : Collections.frequency(members, path.segments().getFirst()))
                            .sum()
                        > 1);
  }

  private static void requireFitting(@Nullable BsonDocument document) {
    int size = document == null ? 0 : Values.size(document);
    if (document != null && size > UNCOUNTED_BYTES_MAX) {
      Operation.current().reserveDocument(MemoryBudget.sizeOf(document));
    }
    if (document != null && size > Values.DOCUMENT_BYTES_MAX / 8) {
      Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
          Ids.write(document).length <= Values.DOCUMENT_BYTES_MAX,
          "the document would be too large");
    }
  }

  /// Commits a change. The first commit is synced in a group commit; [#sync] syncs all later ones.
  private void commit(
      Access access,
      Supplier<List<Change>> changes,
      Function<DatabaseTransaction, List<Supplier<BsonDocument>>> body) {
    Durability durability = commits == 0 ? Durability.SYNCED : Durability.BUFFERED;
    if (store.commit(access, durability, receipt, () -> responseTo(changes.get()), body)) {
      receipt = null;
      commits++;
    }
  }

  private Store.@Nullable Response responseTo(List<Change> changes) {
    BsonDocument fields = response.apply(changes);
    Change first = changes.getFirst();
    BsonDocument document =
        Objects.requireNonNullElseGet(first.after(), () -> Objects.requireNonNull(first.before()));
    return fields == null ? null : new Store.Response(fields, Ids.key(Ids.of(document)));
  }

  public boolean hasCommitted() {
    return commits > 0;
  }

  /// Fails if a retryable write changed nothing only because another server had processed it.
  public void requireFirstAttempt() {
    if (receipt != null) {
      store.receipts().requireNew(receipt);
    }
  }

  /// Makes all writes durable.
  public void sync() {
    if (commits > 1) {
      store.database.sync();
    }
  }

  @Override
  public void close() {
    open.forEach(Snapshot::close);
  }
}
