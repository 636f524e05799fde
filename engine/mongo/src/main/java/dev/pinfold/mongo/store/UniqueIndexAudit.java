package dev.pinfold.mongo.store;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.transaction.IndexRepair;
import dev.pinfold.mongo.values.Fields;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.bson.BsonDocument;

/// Finds the violations of unique indexes that a rollback has left, and that only an operator can
/// resolve.
///
/// Not thread-safe.
public final class UniqueIndexAudit {
  private final Database database;
  private boolean clean;

  public UniqueIndexAudit(Database database) {
    this.database = database;
  }

  /// Returns a message for each affected index, keyed by its collection and name. After a run
  /// without findings, it reads only one counter until the next [IndexRepair].
  public SortedMap<String, String> run() {
    SortedMap<String, String> findings = new TreeMap<>();
    long repaired = database.counter(IndexRepair.COUNTER);
    if (clean && repaired == 0) {
      return findings;
    }
    Map<String, BsonDocument> notes = new Records(database, Catalog.NOTES).all();
    for (String name : database.collections()) {
      int number = database.collectionNumber(name);
      if (number < 0) {
        continue;
      }
      Collection collection = database.collection(name);
      Map<String, Boolean> enforced = new HashMap<>();
      for (IndexDefinition part : collection.indexes()) {
        String index = IndexParts.indexOf(part.name());
        boolean unique = collection.rule(part).unique();
        if (!part.name().endsWith(IndexParts.ENDS)) {
          enforced.merge(index, unique, Boolean::logicalOr);
        }
        if (repaired != 0 && unique && ComputedIndex.of(part) != null) {
          duplicates(name, part).ifPresent(message -> findings.put(name + " " + index, message));
        }
      }
      // An earlier release lists and drops the parts of an index separately.
      enforced.forEach(
          (index, unique) -> {
            BsonDocument note = notes.get(number + "/" + index);
            if (note != null && new Fields("index", note).flag("unique") != unique) {
              findings.put(
                  name + " " + index,
                  "index "
                      + index
                      + " of "
                      + name
                      + (unique ? " is unique" : " is not unique")
                      + ", contrary to its definition: drop it and create it again");
            }
          });
    }
    clean = findings.isEmpty();
    if (clean && repaired != 0) {
      database.transact(
          transaction -> {
            transaction.add(IndexRepair.COUNTER, -repaired);
            return true;
          });
    }
    return findings;
  }

  private Optional<String> duplicates(String collection, IndexDefinition part) {
    // All computed values are strings. A shard that is not repaired yet also has other entries.
    try (ReadView view = database.readView();
        IndexCursor entries = view.entries(collection, part.name()).atLeast("").open()) {
      byte[] previous = {};
      String previousId = "";
      while (entries.next()) {
        if (Thread.currentThread().isInterrupted()) {
          throw new CancellationException();
        }
        byte[] values = IndexEntry.values(entries.position(), part.fields());
        if (Arrays.equals(values, previous)) {
          return Optional.of(
              "the unique index "
                  + IndexParts.indexOf(part.name())
                  + " of "
                  + collection
                  + " has duplicates from a rollback, such as the documents "
                  + previousId
                  + " and "
                  + entries.id()
                  + ": change or delete them");
        }
        previous = values;
        previousId = entries.id();
      }
    }
    return Optional.empty();
  }
}
