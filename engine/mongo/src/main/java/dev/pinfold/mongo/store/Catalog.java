package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// The catalog of collections. The engine knows which collections and indexes exist.
/// MongoDB-specific metadata, such as validators and index directions, is stored in records keyed
/// by the collection number, which survives a rename but not a drop.
///
/// Safe for use by many threads.
public final class Catalog {
  static final String NOTES = "catalog";
  private static final int COLLECTIONS_MAX = 10_000;

  /// The limit for the heap size of all notes, which stay in memory.
  private static final long NOTES_BYTES_MAX = MemoryPool.ofProcess().capacity() / 8;

  private final Database database;
  private final ChangeLog changes;
  private final Map<Integer, Lock> indexLocks = new ConcurrentHashMap<>();
  private final KnownRecords<Note> notes;
  private final Views views;

  private record Note(BsonDocument value, long bytes) {}

  Catalog(Database database, ChangeLog changes) {
    this.database = database;
    this.changes = changes;
    this.views = new Views(database);
    this.notes =
        new KnownRecords<>(database, NOTES, (_, note) -> new Note(note, MemoryBudget.sizeOf(note)));
  }

  /// Returns a document's id in a copy of its database, where collections have different numbers.
  /// Returns null if the document should be omitted.
  ///
  /// @param numbers the collection numbers in the copy, keyed by those in the original
  public static @Nullable String idInCopy(
      String collection, String id, Map<Integer, Integer> numbers) {
    if (!collection.equals("$" + NOTES)) {
      return id;
    }
    int end = id.indexOf('/');
    Integer number = numbers.get(Integer.parseInt(id, 0, end, 10));
    return number == null ? null : number + id.substring(end);
  }

  /// Loads the changes that other servers have made.
  public void refresh() {
    notes.refresh();
    views.refresh();
  }

  void maintainNotes() {
    notes.maintain();
  }

  public Views views() {
    return views;
  }

  /// Creates or replaces a view.
  ///
  /// @param definition computes the view from the present one, or from null. No other view changes
  ///     in the meantime.
  public synchronized void defineView(
      Namespace namespace, Function<@Nullable View, View> definition) {
    Code.NAMESPACE_EXISTS.unless(
        !has(namespace), "a collection named " + namespace + " already exists");
    View view = definition.apply(views.get(namespace));
    Operation.withoutLimits(() -> views.put(namespace, view));
  }

  InsertionOrder insertionOrder(Namespace namespace) {
    return new InsertionOrder(database, namespace);
  }

  /// Opens a view for one query.
  Snapshot snapshot() {
    return new Snapshot(database.queryView(), this, database.isSharded());
  }

  boolean isSharded() {
    return database.isSharded();
  }

  public boolean has(Namespace namespace) {
    return database.collectionNumber(namespace.stored()) >= 0;
  }

  public List<Namespace> all() {
    return database.collections().stream()
        .filter(name -> !name.contains("$"))
        .map(Namespace::of)
        .toList();
  }

  /// @throws CommandException if the collection does not exist
  Collection require(Namespace namespace) {
    if (!has(namespace)) {
      views.reject(namespace);
      throw Code.NAMESPACE_NOT_FOUND.of("ns does not exist: " + namespace);
    }
    return database.collection(namespace.stored());
  }

  public long count(Namespace namespace) {
    return has(namespace) ? require(namespace).count() : 0;
  }

  /// Returns the lock that serializes changes to a collection's indexes.
  Lock indexLock(Namespace namespace) {
    require(namespace);
    return indexLocks.computeIfAbsent(
        database.collectionNumber(namespace.stored()), _ -> new ReentrantLock());
  }

  private String noteId(Namespace namespace, String about) {
    return database.collectionNumber(namespace.stored()) + "/" + about;
  }

  /// @param about an index name, or empty for the collection itself
  @Nullable BsonDocument note(Namespace namespace, String about) {
    Map<String, Note> all = notes.all();
    Note note = all.isEmpty() ? null : all.get(noteId(namespace, about));
    return note == null ? null : note.value();
  }

  void note(Namespace namespace, String about, @Nullable BsonDocument value) {
    BsonDocument old = note(namespace, about);
    long growth =
        (value == null ? 0 : MemoryBudget.sizeOf(value))
            - (old == null ? 0 : MemoryBudget.sizeOf(old));
    Code.EXCEEDED_MEMORY_LIMIT.unless(
        growth <= 0
            || growth + notes.all().values().stream().mapToLong(Note::bytes).sum()
                <= NOTES_BYTES_MAX,
        "validators and index definitions exceed their memory limit: drop some, or increase the server's heap");
    notes.put(noteId(namespace, about), value);
  }

  /// Returns the collection options, as given to `create`.
  public BsonDocument options(Namespace namespace) {
    return Objects.requireNonNullElseGet(note(namespace, ""), BsonDocument::new);
  }

  /// Returns whether a collection's change events include pre- and post-images.
  boolean keepsImages(Namespace namespace) {
    return Values.isTrue(
        Values.at(options(namespace), List.of("changeStreamPreAndPostImages", "enabled")));
  }

  public void setOptions(Namespace namespace, BsonDocument options) {
    require(namespace);
    note(namespace, "", options);
  }

  /// Creates a collection if it does not exist.
  public void ensure(Namespace namespace) {
    if (!has(namespace)) {
      synchronized (this) {
        if (!has(namespace)) {
          views.refresh();
          views.reject(namespace);
          Code.EXCEEDED_MEMORY_LIMIT.unless(
              database.collections().size() < COLLECTIONS_MAX,
              "the limit of " + COLLECTIONS_MAX + " collections is reached: drop some");
          ensureIndex(
              database.collection(namespace.stored()),
              Ids.INDEX,
              IndexRule.NONE,
              Path.of(Ids.MEMBER));
        }
      }
    }
  }

  /// Creates an index, unless another server has just created it.
  static void ensureIndex(Collection collection, String name, IndexRule rule, Path path) {
    try {
      collection.createIndex(name, rule, path);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.INDEX_EXISTS)) {
        throw e;
      }
    }
  }

  public synchronized void drop(Namespace namespace) {
    Operation.withoutLimits(() -> views.remove(namespace));
    if (has(namespace)) {
      String prefix = noteId(namespace, "");
      Operation.withoutLimits(
          () -> {
            indexLocks.remove(database.collectionNumber(namespace.stored()));
            require(namespace).drop();
            changes.record("drop", namespace, null);
            for (String id :
                notes.all().keySet().stream().filter(each -> each.startsWith(prefix)).toList()) {
              notes.put(id, null);
            }
          });
    }
  }

  public synchronized void dropDatabase(String name) {
    Stream.concat(all().stream(), views.all().stream())
        .filter(namespace -> namespace.database().equals(name))
        .forEach(this::drop);
    changes.record("dropDatabase", new Namespace(name, ""), null);
  }

  public synchronized void rename(Namespace from, Namespace to, boolean replaces) {
    Collection collection = require(from);
    Code.NAMESPACE_EXISTS.unless(
        !from.equals(to) && (replaces || !has(to)) && views.get(to) == null,
        "collection " + to + " already exists");
    Operation.withoutLimits(
        () -> {
          drop(to);
          collection.rename(to.stored());
          changes.record("rename", from, to);
        });
  }
}
