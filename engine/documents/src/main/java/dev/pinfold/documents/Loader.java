package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.LoadDirectory;
import dev.pinfold.documents.transaction.CollectionLoad;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.ValueReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Bulk-loads a new database by sorting its documents. It uses no transactions, write-ahead log or
/// compaction, so the cost per document stays constant.
///
/// ```java
/// try (Loader loader = Loader.open(directory, DatabaseOptions.DEFAULT, "events of May")) {
///   loader.database().collection("events").createIndex("by-time", Path.parse("at"));
///   loader.put("events", id, line, out -> out.beginObject().name("at").integer(at).end());
///   loader.finish(_ -> {}, records -> {});
/// }
/// ```
///
/// The database appears in the target directory atomically. An interrupted load resumes after its
/// last [#mark]. Loaded documents bypass the journal and the change feed, so only a new database,
/// which has no replicas or feed readers, can be loaded.
///
/// [#put] is thread-safe; the other methods are not.
public final class Loader implements AutoCloseable {

  private static final String POSITION = "position";
  private static final String SEALED = "sealed";
  private static final String COLLECTION = "collection ";
  private static final int PROGRESS_MILLIS = 200;

  private final LoadDirectory directory;
  private final Database database;
  private final Engine engine;
  private final Map<String, CollectionLoad> collections = new ConcurrentHashMap<>();
  private final Set<String> ended = ConcurrentHashMap.newKeySet();
  private final LongAdder records = new LongAdder();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /// The collections that an earlier try had all documents of. The tables may have some already.
  private final Set<String> sealed;

  /// Whether an earlier try did all but to put the database in its place.
  private final boolean whole;

  private boolean closed;

  private Loader(LoadDirectory directory, Database database) {
    this.directory = directory;
    this.database = database;
    this.engine = database.engine();
    this.sealed = directory.marked().containsKey(SEALED) ? Set.copyOf(marked()) : Set.of();
    this.whole = sealed.stream().anyMatch(name -> engine.collection(name).count() > 0);
  }

  /// Starts a load, or resumes an interrupted one.
  ///
  /// @param target the database directory, which must be absent or empty
  /// @param source identifies the input; a load is resumed only for the same source
  /// @throws ProblemException `target_not_empty`, `other_load`, and the problems of [Database#open]
  public static Loader open(Path target, DatabaseOptions options, String source) {
    LoadDirectory directory = new LoadDirectory(target, source);
    try {
      return new Loader(directory, Database.open(directory.database(), options));
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /// The database, for indexes, which come before the first document of their collection, and for
  /// collections that are not loaded. It does not show what was put.
  public Database database() {
    return database;
  }

  /// Returns the last mark, possibly from an earlier attempt, or null if none was set.
  public @Nullable String position() {
    return directory.marked().get(POSITION);
  }

  /// The collections of that mark.
  private List<String> marked() {
    return directory.marked().keySet().stream()
        .filter(name -> name.startsWith(COLLECTION))
        .map(name -> name.substring(COLLECTION.length()))
        .toList();
  }

  private CollectionLoad load(String collection) {
    CollectionLoad load = collections.get(collection);
    return load != null ? load : collections.computeIfAbsent(collection, this::begin);
  }

  private CollectionLoad begin(String collection) {
    return new CollectionLoad(
        engine,
        engine.collection(collection),
        directory.runs(),
        directory.scratch(),
        name -> Long.parseLong(directory.marked().getOrDefault(name, "0")));
  }

  /// Adds a document.
  ///
  /// @param rank of those with one id the greatest stays, and of equal ones any
  /// @throws ProblemException what a transaction refuses of the document itself, `not_loadable`
  public void put(String collection, String id, long rank, DocumentBody body) {
    if (ended.contains(collection)) {
      throw new IllegalStateException("collection " + collection + " is already finished");
    }
    if (!sealed.contains(collection)) {
      load(collection).put(id, rank, body);
    }
  }

  /// Makes durable all that was put before. Others may go on putting.
  ///
  /// @param position where a later try is to go on
  public void mark(String position) {
    if (!ended.isEmpty()) {
      throw new IllegalStateException("mark() cannot be called after a collection has been ended");
    }
    mark(POSITION, position);
  }

  private void mark(String name, String value) {
    if (directory.marked().containsKey(SEALED)) {
      return;
    }
    Map<String, String> reached = new HashMap<>(directory.marked());
    reached.put(name, value);
    collections.forEach(
        (collection, load) -> {
          reached.put(COLLECTION + collection, "");
          load.sync(reached);
        });
    directory.mark(reached);
  }

  /// Finishes one collection early so that other collections can be derived from it. Every attempt
  /// visits the same documents. After this call, only the visitors may put documents.
  ///
  /// @param visitors supplies one visitor per partition of the documents; visitors run in parallel
  ///     and may call [#put]
  /// @param progress receives the number of documents and index entries written, and may throw
  /// @return the number of documents in the collection; 0 if it was already finished
  public long end(
      String collection,
      Supplier<BiConsumer<String, ValueReader>> visitors,
      LongConsumer progress) {
    if (position() != null) {
      mark(SEALED, "");
    }
    if (!ended.add(collection) || whole) {
      return 0;
    }
    long before = records.sum();
    CollectionLoad load = load(collection);
    List<Runnable> steps = new ArrayList<>();
    for (int i = 0; i < CollectionLoad.PARTS; i++) {
      int part = i;
      BiConsumer<String, ValueReader> visitor = visitors.get();
      steps.add(() -> load.writePart(part, visitor.andThen((_, _) -> written())));
    }
    run(steps, progress);
    return records.sum() - before;
  }

  /// Writes all that is left, and puts the database in its place. Durable when it returns.
  ///
  /// @param last adds to counters in the commit that ends the load; it is not run if an earlier try
  ///     has got that far
  /// @param progress as for [#end]
  /// @return the number of documents of each loaded collection
  /// @throws ProblemException what an index refuses of a document, `target_not_empty`
  public Map<String, Long> finish(Consumer<DatabaseTransaction> last, LongConsumer progress) {
    Set<String> names = new HashSet<>(marked());
    names.addAll(collections.keySet());
    if (!whole) {
      names.forEach(name -> end(name, () -> (_, _) -> {}, progress));
      writeIndexes(progress);
      collections.values().forEach(CollectionLoad::ingest);
      engine.transact(
          "load",
          Durability.SYNCED,
          List.of(),
          transaction -> {
            last.accept(new LocalTransaction(engine, transaction));
            // Behind all that may throw: counts that are in memory are written when it closes.
            collections.values().forEach(load -> load.count(transaction));
            return true;
          });
    }
    Map<String, Long> counts = new HashMap<>();
    names.forEach(name -> counts.put(name, engine.collection(name).count()));
    closeDatabase();
    directory.finish();
    return counts;
  }

  private void writeIndexes(LongConsumer progress) {
    List<Runnable> steps = new ArrayList<>();
    for (CollectionLoad load : collections.values()) {
      for (int i = 0; i < load.indexes(); i++) {
        int index = i;
        steps.add(() -> load.writeIndex(index, this::written));
      }
    }
    run(steps, progress);
  }

  private void written() {
    records.increment();
    if (failure.get() != null) {
      throw new CancellationException();
    }
  }

  /// Runs steps on all processors. The first failure ends them.
  private void run(List<Runnable> steps, LongConsumer progress) {
    int processors = Math.min(CollectionLoad.PARTS, Runtime.getRuntime().availableProcessors());
    try (ExecutorService threads =
        Executors.newFixedThreadPool(processors, Thread.ofPlatform().name("load-", 0).factory())) {
      steps.forEach(step -> threads.execute(() -> attempt(step)));
      threads.shutdown();
      attempt(() -> await(threads, progress));
    }
    switch (failure.get()) {
      case null -> {}
      case Error e -> throw e;
      case Throwable e -> throw (RuntimeException) e;
    }
  }

  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      failure.compareAndSet(null, e);
    }
  }

  private void await(ExecutorService threads, LongConsumer progress) {
    try {
      do {
        progress.accept(records.sum());
      } while (!threads.awaitTermination(PROGRESS_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.CANCELLED, "the load was interrupted"), e);
    }
  }

  private void closeDatabase() {
    if (!closed) {
      closed = true;
      try (Database _ = database) {
        collections.values().forEach(CollectionLoad::close);
      }
    }
  }

  /// Leaves what was marked for a later try.
  @Override
  public void close() {
    try (LoadDirectory _ = directory) {
      closeDatabase();
    }
  }
}
