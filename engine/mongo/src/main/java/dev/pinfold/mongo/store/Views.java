package dev.pinfold.mongo.store;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The views, stored as records keyed by their namespace. [Catalog] changes them, because they
/// share their names with collections.
///
/// Safe for use by many threads.
public final class Views {
  private static final int VIEWS_MAX = 10_000;

  /// The limit for the heap size of all definitions, which stay in memory.
  private static final long BYTES_MAX = MemoryPool.ofProcess().capacity() / 8;

  private record Known(View view, long bytes) {}

  private final Database database;
  private final KnownRecords<Known> records;

  Views(Database database) {
    this.database = database;
    this.records =
        new KnownRecords<>(
            database,
            "views",
            (_, options) -> new Known(new View(options), MemoryBudget.sizeOf(options)));
  }

  void maintain() {
    records.maintain();
  }

  void refresh() {
    records.refresh();
  }

  /// Returns a view, or null if there is none. A collection that another interface has created with
  /// the same name hides it.
  public @Nullable View get(Namespace namespace) {
    Map<String, Known> all = records.all();
    Known known = all.isEmpty() ? null : all.get(namespace.toString());
    return known == null || database.collectionNumber(namespace.stored()) >= 0
        ? null
        : known.view();
  }

  public List<Namespace> all() {
    return records.all().keySet().stream()
        .sorted()
        .map(Namespace::of)
        .filter(namespace -> get(namespace) != null)
        .toList();
  }

  /// Fails if a name that must be a collection is a view.
  public void reject(Namespace namespace) {
    if (get(namespace) != null) {
      throw Code.COMMAND_NOT_SUPPORTED_ON_VIEW.of(
          "Namespace " + namespace + " is a view, not a collection");
    }
  }

  void put(Namespace namespace, View view) {
    String id = namespace.toString();
    Code.INVALID_NAMESPACE.unless(Ids.fits(id), "the name of the view is too long");
    Map<String, Known> all = records.all();
    Known old = all.get(id);
    long growth = MemoryBudget.sizeOf(view.options()) - (old == null ? 0 : old.bytes());
    Code.EXCEEDED_MEMORY_LIMIT.unless(
        growth <= 0
            || ((old != null || all.size() < VIEWS_MAX)
                && growth + all.values().stream().mapToLong(Known::bytes).sum() <= BYTES_MAX),
        "views exceed their limit of "
            + VIEWS_MAX
            + " or their memory: drop some, or increase the server's heap");
    records.put(id, view.options());
  }

  void remove(Namespace namespace) {
    if (records.all().containsKey(namespace.toString())) {
      records.put(namespace.toString(), null);
    }
  }
}
